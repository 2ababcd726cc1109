using System.Formats.Tar;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Scenarios.WorstDay;

public sealed class LeavingTests
{
    private const string Small = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";
    private const string Authority = "/etc/kubernetes/pki/ca.crt";
    private const string NeverWritten = "never written out";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_is_forgotten_after_its_keys_were_written_out_and_keeps_running()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var (file, master) = (FileOf(stage), await stage.MachineAsync("demo-master-1"));
        (await stage.RefuseAsync("forget demo --yes")).ShouldContain(NeverWritten);

        var written = await stage.SucceedAsync($"backup demo --out {file}");

        var files = Unpack(file);
        File.GetUnixFileMode(file).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        written.Summary["bytes"].ShouldBe($"{new FileInfo(file).Length}");
        files["README.md"].ShouldBe(await File.ReadAllTextAsync(Repository.PathOf("docs", "without-masterplan.md"), Token));
        files["authorities/kubernetes.crt"].ShouldBe(master.Disk.ReadText(Authority));
        files["encryption.yaml"].ShouldBe(master.Disk.ReadText(ControlPlaneFiles.Encryption));
        files["nodes.tsv"].ShouldMatch("^demo-master-1\tmaster\t[0-9.]+\ndemo-worker-1\tworker\t[0-9.]+\n$");
        files["resources.json"].ShouldContain($"{master.Id}");
        files.Keys.ShouldNotContain(name => name.StartsWith("previous/", StringComparison.Ordinal));
        using var pair = X509Certificate2.CreateFromPem(files["authorities/infra-etcd-ca.crt"], files["authorities/infra-etcd-ca.key"]);
        pair.Subject.ShouldBe("CN=infra-etcd-ca");

        var mutations = (await stage.MutationsAsync()).Count;
        (await stage.RefuseAsync("forget demo")).ShouldContain("--yes");
        (await stage.PipeAsync("yes\n", "forget", "demo")).ShouldExitWith(14);
        (await stage.SucceedAsync("forget demo --dry-run")).Summary["stops"].ShouldContain("The first expires on 2032-03-02");
        (await stage.PipeAsync("demo\n", "forget", "demo")).ShouldSucceed();

        (await stage.RefuseAsync("status demo")).ShouldContain("No such cluster");
        (await stage.RefuseAsync($"bootstrap demo --spec {stage.Spec()}")).ShouldContain("lacks its state");
        (await stage.MutationsAsync()).Count.ShouldBe(mutations);
        master.Authorizes(files["ssh/id_ed25519.pub"].Trim()).ShouldBeTrue();
        (await stage.SucceedAsync("audit")).Output.ShouldMatch("(?s)Forget a cluster.*Confirm that the keys.*Read backup");
        await using var records = stage.Records;
        records.Secrets().Keys.Concat(records.Documents()).ShouldNotContain(name => name.Contains("/demo"));
        (await records.Ledger.ListAsync("demo", Token)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("backup demo", "is newer")]
    [InlineData("worker-add demo --workers 2", "machines have changed")]
    [Trait("Length", "long")]
    public async Task Forget_warns_of_a_file_that_is_out_of_date(string change, string reason)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync($"backup demo --out {FileOf(stage)}");
        (await stage.SucceedAsync("forget demo --dry-run")).Output.ShouldNotContain("out of date");

        await stage.SucceedAsync(change);

        (await stage.SucceedAsync("forget demo --dry-run")).Output.ShouldContain(reason);
    }

    [Fact]
    public async Task A_file_that_is_refused_or_broken_leaves_nothing_and_does_not_count()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var (file, existing) = (FileOf(stage), stage.Write("mine"));

        (await stage.RefuseAsync($"backup demo --out {existing}")).ShouldContain("exists");
        (await stage.RefuseAsync($"backup demo --out {file}/below.tar")).ShouldContain("cannot be created");
        (await stage.RefuseAsync("backup demo --out /proc/demo.tar")).ShouldContain("cannot be created");
        (await stage.RefuseAsync($"backup dmeo --out {file}")).ShouldContain("Did you mean 'demo'");
        (await stage.RefuseAsync($"backup demo --out {file} --list")).ShouldContain("does not go with");
        (await stage.RefuseAsync($"backup demo --out {file} --backup latest")).ShouldContain("none yet");

        await stage.SucceedAsync("backup demo");
        await using (var records = stage.Records)
            records.OpenSecrets().DeleteAll(records.Secrets().Keys.First(name => name.Contains("/kubernetes/000000")));
        (await stage.RunAsync("backup", "demo", "--out", file, "--backup", "latest")).ShouldExitWith(8).Errors.ShouldContain("is damaged");

        (await File.ReadAllTextAsync(existing, Token)).ShouldBe("mine");
        Directory.GetFiles(Path.GetDirectoryName(file)!).ShouldBeEmpty();
        (await stage.RefuseAsync("forget demo --yes")).ShouldContain(NeverWritten);
    }

    [Fact]
    public async Task A_transfer_that_ends_early_leaves_no_file_and_sends_no_receipt()
    {
        await using var stage = new Stage();
        var (file, methods) = (FileOf(stage), new List<string>());
        var server = stage.Listen(context =>
        {
            methods.Add(context.Request.Method);
            context.Response.ContentLength = 4096;
            context.Response.Headers["Masterplan-Backup"] = context.Response.Headers["Masterplan-Keys"] = "any";
            return context.Response.WriteAsync(new string('x', 1024), Token);
        });

        using var command = stage.StartRemote(server, "key", ["backup", "demo", "--out", file, "--backup", "latest"]);

        (await command.EndAsync()).ShouldExitWith(16).Errors.ShouldContain("1024 of 4096 bytes");
        Directory.GetFiles(Path.GetDirectoryName(file)!).ShouldBeEmpty();
        methods.ShouldBe(["GET"]);
    }

    [Fact]
    public async Task Through_a_server_only_an_admin_writes_out_and_forgets_and_only_a_receipt_counts()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var (file, ofOperator) = (FileOf(stage), await stage.ServeAsync(Token));
        var ofAdmin = await stage.ServeAsync(Token, "admin", beside: ofOperator);
        using var http = stage.Http(new($"{ofAdmin.Address}/api/clusters/demo/"));
        http.DefaultRequestHeaders.Authorization = new("ApiKey", ofAdmin.Key);

        (await ofOperator.RunAsync("backup", "demo", "--out", file)).ShouldExitWith(16).Output.ShouldNotContain("run-started");
        (await ofOperator.RunAsync("backup", "demo")).ShouldSucceed();
        (await ofOperator.RunAsync("backup", "demo", "--out", file, "--backup", "latest")).ShouldExitWith(16);
        (await http.GetByteArrayAsync("backups/latest/archive", Token)).ShouldNotBeEmpty();
        (await http.PostAsJsonAsync("written-out", new { backup = "latest", keys = "others" }, Token)).IsSuccessStatusCode.ShouldBeFalse();
        (await ofAdmin.RunAsync("forget", "demo", "--yes")).ShouldExitWith(2).Errors.ShouldContain(NeverWritten);

        (await ofAdmin.RunAsync("backup", "demo", "--out", file)).ShouldSucceed();

        Unpack(file).Keys.ShouldContain("etcd/kubernetes.db");
        (await http.PostAsJsonAsync("forget", new { name = "other" }, Token)).IsSuccessStatusCode.ShouldBeFalse();
        (await ofOperator.RunAsync("forget", "demo", "--yes")).ShouldExitWith(16);
        (await ofAdmin.RunAsync("forget", "demo", "--yes")).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Each_rotation_outdates_the_file_and_an_older_backup_comes_with_its_keys()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var master = await stage.MachineAsync("demo-master-1");
        var backup = (await stage.SucceedAsync($"backup demo --out {FileOf(stage)}")).Summary["backup"];
        var oldAuthority = master.Disk.ReadText(Authority);
        var oldKey = KeysOf(master.Disk.ReadText(ControlPlaneFiles.Encryption)!).Single();
        (string Command, string Answer)[] rotations =
        [
            ("rotate demo", "have changed"),
            ("rotate demo --complete", "Keep the file"),
            ("certificates demo --rotate-encryption-key", "have changed"),
        ];

        foreach (var (command, answer) in rotations)
        {
            await stage.SucceedAsync(command);
            (await stage.RunAsync("forget", "demo", "--dry-run")).Output.ShouldContain(answer);
            var file = FileOf(stage);
            await stage.SucceedAsync($"backup demo --out {file} --backup {backup}");

            var files = Unpack(file);
            var current = KeysOf(master.Disk.ReadText(ControlPlaneFiles.Encryption)!)[0];
            KeysOf(files["encryption.yaml"]).ShouldContain(oldKey);
            KeysOf(files["encryption.yaml"])[0].ShouldBe(current);
            files["previous/authorities/kubernetes.crt"].ShouldBe(oldAuthority);
            files["authorities/kubernetes.crt"].ShouldNotBe(oldAuthority);
            master.Disk.ReadText(Authority)!.ShouldContain(files["authorities/kubernetes.crt"]);
            master.Authorizes(files["ssh/id_ed25519.pub"].Trim()).ShouldBeTrue();
        }

        await stage.SucceedAsync("restore demo");
        await stage.SucceedAsync("forget demo --yes");

        static List<string> KeysOf(string file) => [.. ControlPlaneFiles.KeysIn(Encoding.UTF8.GetBytes(file)).Select(key => key.Secret)];
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Protection_and_runs_keep_a_cluster_and_its_bucket_brings_it_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, $"{Small}\nprotected: true\nbackup: {{bucket: copies}}"));
        (await stage.RefuseAsync("forget demo --yes")).ShouldMatch("(?s)unprotect demo.*never written out");
        await stage.SucceedAsync($"backup demo --out {FileOf(stage)}");
        (await stage.RefuseAsync("forget demo --yes")).ShouldContain("unprotect demo");
        await stage.SucceedAsync($"apply demo --yes --spec {stage.Spec(1, 1, $"{Small}\nbackup: {{bucket: copies}}")}");

        using var interrupted = stage.Start("backup", "demo");
        var run = (await interrupted.NextAsync(line => line.Event == "run-started"))!["run"];
        await interrupted.KillAsync();
        (await stage.RunAsync("forget", "demo", "--yes")).ShouldExitWith(13).Errors.ShouldContain(run);
        await stage.SucceedAsync("backup demo");

        var requests = stage.NoteRequests(stage.Rehearsal.BaseAddress.Authority);
        (await stage.SucceedAsync("forget demo --yes")).Summary["notes"].ShouldContain("copies");
        requests.ShouldBeEmpty();

        await stage.SucceedAsync("backup demo --fetch https://sos-ch-gva-2.exo.io/copies/rehearsal");
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");
    }

    /// <summary>In a folder of its own, so that a test sees what else is left there.</summary>
    private static string FileOf(Stage stage) =>
        Path.Combine(Directory.CreateDirectory($"{stage.Data}-{Guid.NewGuid():n}").FullName, "demo.tar");

    /// <summary>Also checks the mode and the checksum of each file.</summary>
    private static Dictionary<string, string> Unpack(string file)
    {
        var (texts, sums) = (new Dictionary<string, string>(), new StringBuilder());
        using var reader = new TarReader(File.OpenRead(file));
        while (reader.GetNextEntry() is { } entry)
        {
            using var content = new MemoryStream();
            entry.DataStream!.CopyTo(content);
            entry.Mode.ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);

            var name = entry.Name["demo/".Length..];
            texts[name] = Encoding.UTF8.GetString(content.ToArray());
            if (name != "SHA256SUMS")
                sums.Append($"{Convert.ToHexStringLower(SHA256.HashData(content.ToArray()))}  {name}\n");
        }

        texts["SHA256SUMS"].ShouldBe(sums.ToString());
        return texts;
    }
}
