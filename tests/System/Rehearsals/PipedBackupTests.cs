using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

[Trait("Length", "long")]
public sealed class PipedBackupTests
{
    [Fact]
    public async Task A_pipe_gets_only_the_archive_and_counts_only_if_it_has_a_reader()
    {
        await using var stage = Stage.OfProcesses();
        await stage.BootstrapAsync();

        var broken = await stage.BashAsync("./masterplan backup demo --out - | true");

        broken.ShouldExitWith(2).Errors.ShouldContain("cannot be written to the standard output");
        (await stage.RunAsync("forget", "demo", "--yes")).ShouldExitWith(2);

        var piped = await stage.BashAsync("""
            mkdir unpacked
            ./masterplan backup demo --out - | tar -xf - -C unpacked --strip-components=1
            (cd unpacked && sha256sum --check --quiet SHA256SUMS && ssh -F ssh/config -G demo-master-1)
            """);

        piped.ShouldSucceed().Errors.ShouldContain("Wrote backup");
        piped.Output.ShouldContain("user core");
        (await stage.RunAsync("forget", "demo", "--yes")).ShouldSucceed();
    }
}
