using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Services;
using Npgsql;

namespace Masterplan.Runtime.Tests.Store.Engines.Postgres;

/// <summary>Masterplan and the real psql get the same session from a setting, or both get none.</summary>
[Trait("Store", "PostgreSQL")]
[Trait("Needs", "system")]
public sealed class PsqlComparisonTests(PsqlComparisonTests.TlsDatabase database) : IClassFixture<PsqlComparisonTests.TlsDatabase>
{
    private const string Session = """
        SELECT concat_ws('|', current_user, current_database(), inet_server_port(), ssl, client_dn, current_setting('work_mem'))
        FROM pg_stat_ssl WHERE pid=pg_backend_pid()
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("{address}")]
    [InlineData("{address}?sslmode=disable")]
    [InlineData("{address}?sslmode=allow")]
    [InlineData("{address}?sslmode=require&channel_binding=require&connect_timeout=30&application_name=a%20b&client_encoding=utf8")]
    [InlineData("{address}?sslmode=require&sslrootcert={folder}/ca.crt")]
    [InlineData("{address}?sslmode=verify-ca&sslrootcert={folder}/ca.crt")]
    [InlineData("{address}?sslmode=verify-full&sslrootcert={folder}/ca.crt&host=localhost")]
    [InlineData("{address}?options=-c%20work_mem%3D7MB&keepalives=1&keepalives_idle=30&gssencmode=disable&ssl=true")]
    [InlineData("{address}?target_session_attrs=read-write")]
    [InlineData("postgresql://o%27n%40e:p%40%3A%2F%3F%23%25%20%27;=+%5C@127.0.0.1:{port}/my%20data")]
    [InlineData(@"host=127.0.0.1 port = {port} user=o'n@e password='p@:/?#% \';=+\\' dbname=my\ data")]
    [InlineData("postgres://postgres:{password}@127.0.0.1:{closed},[::1]:{closed},127.0.0.1:{port}/postgres?target_session_attrs=primary")]
    [InlineData("host=127.0.0.1,{folder} port={closed},{port} user=postgres password={password}")]
    [InlineData("postgres://postgres:{password}@/postgres?host={folder}&port={port}&sslmode=require")]
    [InlineData("host=localhost hostaddr=127.0.0.1 port={port} user=postgres password={password} dbname=''")]
    [InlineData("postgres://holder@127.0.0.1:{port}/postgres?sslmode=require&sslcert={folder}/holder.crt&sslkey={folder}/holder.key")]
    public async Task Both_get_the_same_session(string template)
    {
        var setting = database.Fill(template);
        var (exitCode, expected) = await PsqlAsync(setting);
        exitCode.ShouldBe(0, expected);

        await PostgresAccess.WaitAsync(setting, TimeSpan.Zero, Assert.Fail, TimeProvider.System, Token);

        await using var connection = new NpgsqlConnection($"{PostgresConnection.Of(setting)};Pooling=false");
        await connection.OpenAsync(Token);
        await using var command = new NpgsqlCommand(Session, connection);
        (await command.ExecuteScalarAsync(Token)).ShouldBe(expected);
    }

    [Theory]
    [InlineData("{address}?sslmode=verify-full&sslrootcert={folder}/ca.crt", "it is not for the host in the setting")]
    [InlineData("{address}?sslmode=verify-full&host=localhost", "certificate was rejected ('CN=localhost', issued by 'CN=ca', valid")]
    [InlineData("{address}?sslmode=verify-ca&sslrootcert={folder}/other.crt", "certificate was rejected")]
    [InlineData("{address}?sslmode=require&sslrootcert={folder}/other.crt", "certificate was rejected")]
    [InlineData("{address}?sslmode=require&sslcert={folder}/holder.crt&sslkey={folder}/other.key", "its key cannot be read")]
    [InlineData("{address}?sslmode=require&require_auth=md5", "does not offer the required kind of login")]
    [InlineData("{address}?pgbouncer=true", "Parameter 1 after the '?'")]
    [InlineData("{address}?options=a=b", "exactly one '='")]
    [InlineData("postgres://holder@127.0.0.1:{port}/postgres?sslmode=require", "requires a valid client certificate")]
    [InlineData("postgres://postgres@127.0.0.1:{port}/postgres", "asks for a password")]
    [InlineData("postgres://postgres:wrong@127.0.0.1:{closed},127.0.0.1:{port}/postgres", "refused the login")]
    public async Task Both_refuse(string template, string said)
    {
        var setting = database.Fill(template);
        (await PsqlAsync(setting)).ExitCode.ShouldNotBe(0);

        var fault = await Should.ThrowAsync<StoreException>(
            () => PostgresAccess.WaitAsync(setting, TimeSpan.Zero, Assert.Fail, TimeProvider.System, Token));

        fault.Message.ShouldContain(said);
    }

    private async Task<(int ExitCode, string Output)> PsqlAsync(string setting)
    {
        var start = new ProcessStartInfo($"{PostgresServer.Programs}/psql", ["-XAtw", "-d", setting, "-c", Session])
        {
            RedirectStandardOutput = true, RedirectStandardError = true, Environment = { ["HOME"] = database.Server.Folder },
        };
        using var psql = Process.Start(start)!;
        var output = await psql.StandardOutput.ReadToEndAsync(Token) + await psql.StandardError.ReadToEndAsync(Token);
        await psql.WaitForExitAsync(Token);
        return (psql.ExitCode, output.Trim());
    }

    /// <summary>A server with a private authority's certificate for localhost. The user 'holder' needs a client certificate.</summary>
    public sealed class TlsDatabase : IAsyncLifetime
    {
        private readonly int _closed = ServerProcess.FreePort();

        public PostgresServer Server { get; private set; } = null!;

        public string Fill(string template) => template.Replace("{address}", "postgres://postgres:{password}@127.0.0.1:{port}/postgres")
            .Replace("{password}", PostgresServer.Password).Replace("{port}", $"{Server.Port}").Replace("{closed}", $"{_closed}")
            .Replace("{folder}", Server.Folder);

        public async ValueTask InitializeAsync()
        {
            Server = await PostgresServer.StartAsync(Token);
            await using (var source = NpgsqlDataSource.Create(Server.ConnectionString))
            {
                await using var users = source.CreateCommand("""CREATE USER holder; CREATE USER "o'n@e" PASSWORD 'p@:/?#% '';=+\'""");
                await using var data = source.CreateCommand("CREATE DATABASE \"my data\"");
                await users.ExecuteNonQueryAsync(Token);
                await data.ExecuteNonQueryAsync(Token);
            }

            await Server.StopAsync();
            using var authority = Issue("ca", null);
            Issue("other", null).Dispose();
            Issue("localhost", authority).Dispose();
            Issue("holder", authority).Dispose();
            await File.AppendAllTextAsync($"{Server.Folder}/data/postgresql.conf",
                "ssl=on\nssl_cert_file='../localhost.crt'\nssl_key_file='../localhost.key'\nssl_ca_file='../ca.crt'\n", Token);
            await File.WriteAllTextAsync($"{Server.Folder}/data/pg_hba.conf",
                "hostssl all holder all cert\nhost all all all scram-sha-256\nlocal all all scram-sha-256\n", Token);
            await PostgresServer.OwnAsync($"{Server.Folder}/localhost.key", Token);
            await Server.BeginAsync(Token);
        }

        public ValueTask DisposeAsync() => Server.DisposeAsync();

        private X509Certificate2 Issue(string name, X509Certificate2? issuer)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(issuer is null, false, 0, true));
            var now = TimeProvider.System.GetUtcNow();
            var certificate = issuer is null
                ? request.CreateSelfSigned(now.AddDays(-2), now.AddDays(2))
                : request.Create(issuer, now.AddDays(-1), now.AddDays(1), [1, (byte)name.Length]);
            File.WriteAllText($"{Server.Folder}/{name}.crt", certificate.ExportCertificatePem());
            File.WriteAllText($"{Server.Folder}/{name}.key", key.ExportPkcs8PrivateKeyPem());
            File.SetUnixFileMode($"{Server.Folder}/{name}.key", UnixFileMode.UserRead);
            return certificate;
        }
    }
}
