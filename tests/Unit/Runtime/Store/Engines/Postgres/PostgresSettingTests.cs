using CsCheck;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Tests.Support;
using Npgsql;

namespace Masterplan.Runtime.Tests.Store.Engines.Postgres;

public sealed class PostgresSettingTests
{
    private const string Marker = "MarMalade";

    private static readonly Gen<string> Text = Gen.String[Gen.Char["ab1 \t'\"\\;=@:/?&%+#,[]é€"], 1, 10];

    [Theory]
    [InlineData("postgres://u:p%40+%2F@db/d", "Host=db;Port=5432;Database=d;Username=u;Password=p@+/")]
    [InlineData(" POSTGRESQL://db:6?ssl=true&\n", "Host=db;Port=6;SSL Mode=Require")]
    [InlineData("postgres://[2001:db8::1]:6/d", "Host=2001:db8::1;Port=6;Database=d")]
    [InlineData("postgres://a:1,[::1]:2,c", "Host=a:1,[::1]:2,c:5432;Target Session Attributes=primary")]
    [InlineData("host=a,b port=6 target_session_attrs=read-write", "Host=a,b;Port=6;Target Session Attributes=read-write")]
    [InlineData("postgres://db?target_session_attrs=read-write&connect_timeout=0", "Host=db;Port=5432")]
    [InlineData("postgres://%2Frun%2Fpg/d?sslmode=require", "Host=/run/pg;Port=5432;Database=d;SSL Mode=Disable")]
    [InlineData("dbname=d", "Host=/var/run/postgresql;Port=5432;Database=d;SSL Mode=Disable")]
    [InlineData("host=db hostaddr=192.0.2.1 connect_timeout=1", "Host=192.0.2.1;Port=5432;Timeout=2")]
    [InlineData("postgres://db?sslrootcert=system", "Host=db;Port=5432;SSL Mode=VerifyFull")]
    [InlineData("postgres://db?sslmode=VerifyFull&keepalives=1", "Host=db;Port=5432;SSL Mode=VerifyFull")]
    [InlineData("postgres://db?options=endpoint%3Dx&channel_binding=require", "Host=db;Port=5432;Options=endpoint=x;ChannelBinding=Require")]
    [InlineData("password=a;b host = db user='o\\'n e'", "Host=db;Port=5432;Password='a;b';Username=\"o'n e\"")]
    [InlineData("Host=db;sslmode=verify-full", "Host=db;SSL Mode=VerifyFull")]
    [InlineData("host=db:6", "Host=db:6")]
    [InlineData("password=a b=c;server=db;database=my data;port=", "Host=db;Database=my data;Password='a b=c'")]
    [InlineData("Host=a:1, b:2;Maximum Pool Size=9", "Host=a:1, b:2;Maximum Pool Size=9;Target Session Attributes=primary")]
    public void Each_form_has_its_meaning(string setting, string expected) =>
        Pairs(Read(setting)).ShouldBe(Pairs(new(expected)));

    [Fact]
    public void Variables_of_psql_fill_only_the_gaps_of_its_own_forms()
    {
        var variables = new Dictionary<string, string> { ["PGHOST"] = "other", ["PGPORT"] = "6", ["PGSSLMODE"] = "verify-full" };

        Pairs(new(PostgresSetting.Read("postgres://db", null, variables.GetValueOrDefault)))
            .ShouldBe(Pairs(new("Host=db;Port=6;SSL Mode=VerifyFull")));
        PostgresSetting.Read("Host=db", null, variables.GetValueOrDefault).ShouldBe("Host=db");
    }

    [Theory]
    [InlineData("postgres://db", "system", false)]
    [InlineData("Host=db;SSL Mode=VerifyFull", "system", false)]
    [InlineData("postgres://db?sslrootcert=system", "/other/ca.pem", false)]
    [InlineData("postgres://db?sslrootcert=system", null, true)]
    public void No_other_file_replaces_the_authorities_of_the_system(string setting, string? variable, bool hasFileAtHome)
    {
        var home = Directory.CreateTempSubdirectory("home-");
        var bundle = Path.Combine(home.FullName, "bundle.pem");
        File.WriteAllText(bundle, "");
        if (hasFileAtHome)
            File.WriteAllText(Path.Combine(home.CreateSubdirectory(".postgresql").FullName, "root.crt"), "");
        var variables = new Dictionary<string, string?> { ["HOME"] = home.FullName, ["SSL_CERT_FILE"] = bundle, ["PGSSLROOTCERT"] = variable };

        var read = new NpgsqlConnectionStringBuilder(PostgresSetting.Read(setting, null, variables.GetValueOrDefault));

        home.Delete(recursive: true);
        (read.SslMode, read.RootCertificate).ShouldBe((SslMode.VerifyFull, bundle));
    }

    [Theory]
    [InlineData("postgres://db", GssEncryptionMode.Disable)]
    [InlineData("postgres://db?gssencmode=prefer", GssEncryptionMode.Prefer)]
    [InlineData("Host=db;GSS Encryption Mode=Require", GssEncryptionMode.Require)]
    public void Kerberos_encrypts_only_on_request(string setting, GssEncryptionMode mode) =>
        PostgresConnection.Of(setting).GssEncryptionMode.ShouldBe(mode);

    [Theory]
    [InlineData("jdbc:postgresql://db/d", "must begin with postgres://")]
    [InlineData("'postgres://db/d'", "without quotes")]
    [InlineData("postgres://u:p@ss@db/d", "%40")]
    [InlineData("postgres://u:12/ss@db/d", "%2F")]
    [InlineData("postgres://u:100%@db/d", "encodes no character")]
    [InlineData("postgres://u:%ff@db/d", "encodes no character")]
    [InlineData("postgres://[::1/d", "brackets")]
    [InlineData("postgres://db?sslmode=verify-ca", "needs the CA's certificate")]
    [InlineData("postgres://db?sslmode=require&sslrootcert=system", "needs 'sslmode=verify-full'")]
    [InlineData("postgres://db?sslmode=verify-full&sslrootcert=/nowhere/ca.pem", "was not found")]
    [InlineData("postgres://db?sslcrl=/list", "cannot do what 'sslcrl' demands")]
    [InlineData("host=a,b,c port=1,2", "2 ports for 3 hosts")]
    [InlineData("host=a,b target_session_attrs=standby", "needs the primary")]
    [InlineData("host=db password='open", "no closing quote")]
    [InlineData("Host=db Port=5", "Separate the parameters with ';'")]
    [InlineData("Host=db:x", "A port is not a number")]
    [InlineData("Database=d", "has no host")]
    public void A_setting_that_cannot_work_is_refused_with_its_name_and_a_remedy(string setting, string said)
    {
        var message = Should.Throw<StoreException>(() => Read(setting)).Message;

        message.ShouldContain(said);
        message.ShouldStartWith("The setting MASTERPLAN_POSTGRES is invalid:");
    }

    [Theory]
    [InlineData("postgres://db:x/d?sslmode=x&x=1&connect_timeout=x")]
    [InlineData("host=db port=x sslmode=x x=1 connect_timeout=x")]
    [InlineData("Host=db;Port=x;SSL Mode=x;x=1;Timeout=x")]
    public void One_error_lists_every_fault(string setting) =>
        Should.Throw<StoreException>(() => Read(setting)).Message.Split('\n')[1..^1].Length.ShouldBe(4);

    [Fact]
    public Task Any_values_survive_each_form_and_the_separate_password_replaces_their_own() =>
        Gen.Select(Text, Text, Text, Text).HoldsAsync(200, values =>
        {
            var (user, password, database, separate) = values;
            foreach (var setting in FormsOf(user, password, database))
            {
                var read = Read(setting);
                (read.Host, read.Port, read.Username, read.Password, read.Database).ShouldBe(("db", 6, user, password, database), setting);
                Pairs(Read(read.ToString())).ShouldBe(Pairs(read), setting);
                Read(setting, separate).Password.ShouldBe(separate, setting);
            }
        }, values => $"{values}");

    [Fact]
    public Task A_damaged_setting_is_read_or_refused_without_its_password()
    {
        var forms = Gen.Select(Text, Gen.Int[0, 3], (text, form) => FormsOf("user", Marker + text + Marker, "data")[form]);
        string[] words = ["", Marker, $" {Marker}=", "\0"];
        var edits = Gen.Select(Gen.Int[0, 200], Gen.Int[0, 12], Gen.OneOf(Text, Gen.Int[0, 3].Select(i => words[i])));
        return Gen.Select(forms, edits.Array[1, 3], Damage).HoldsAsync(1000, setting =>
        {
            if (Record.Exception(() => Read(setting)) is { } refusal)
                refusal.ShouldBeOfType<StoreException>().ToString().ShouldNotContain(Marker, Case.Insensitive);
        }, setting => setting);
    }

    private static string Damage(string setting, (int Place, int Removed, string Inserted)[] edits) => edits.Aggregate(setting, (text, edit) =>
    {
        var start = edit.Place % (text.Length + 1);
        return text[..start] + edit.Inserted + text[Math.Min(start + edit.Removed, text.Length)..];
    });

    private static string[] FormsOf(string user, string password, string database)
    {
        Func<string, string> encode = Uri.EscapeDataString;
        return
        [
            $"postgres://{encode(user)}:{encode(password)}@db:6/{encode(database)}",
            $"postgresql://?host=db&port=6&user={encode(user)}&password={encode(password)}&dbname={encode(database)}",
            $"host=db port=6 user={Quote(user)} password = {Quote(password)} dbname={Quote(database)}",
            new NpgsqlConnectionStringBuilder { Host = "db", Port = 6, Username = user, Password = password, Database = database }.ToString(),
        ];

        static string Quote(string value) => $"'{value.Replace(@"\", @"\\").Replace("'", @"\'")}'";
    }

    private static NpgsqlConnectionStringBuilder Read(string setting, string? password = null) =>
        new(PostgresSetting.Read(setting, password, _ => null));

    private static string[] Pairs(NpgsqlConnectionStringBuilder settings) => [.. settings.Keys.Select(key => $"{key}={settings[key]}").Order()];
}
