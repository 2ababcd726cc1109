using System.CommandLine;
using Masterplan.Bench.Backups;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Hosts;
using Masterplan.Bench.Labs;
using Masterplan.Bench.Mutants;
using Masterplan.Bench.Pki;
using Masterplan.Bench.Reports;
using Masterplan.Bench.Runtime;
using Masterplan.Bench.Serving;

var root = new RootCommand("Measures Masterplan on this machine.")
{
    BootstrapBench.Create(), UpgradeBench.Create(), RuntimeBench.Create(), PkiBench.Create(),
    CheckpointsBench.Create(), ForEachBench.Create(), CheckBench.Create(),
    HttpBench.Create(), CallersBench.Create(), ListsBench.Create(), EditorBench.Create(), HostsBench.Create(),
    IdleBench.Create(), DrillBench.Create(), UndeleteBench.Create(), KubeadmBench.Create(),
    SimulateBench.Create(), ApplicationsBench.Create(), CommandsBench.Create(), ProbeBench.Create(),
    RunbookBench.Create(), ApplyBench.Create(), MutantsBench.Create(), VolumesBench.Create(), SelftestBench.Create(),
    BackupYearBench.Create(), FetchBench.Create(), ArchiveBench.Create(), SweepBench.Create(), KeyRingBench.Create(),
    EncryptionBench.Create(), BastionBench.Create(), RevisionsBench.Create(), FiguresBench.Create(),
};
return await root.Parse(args).InvokeAsync();
