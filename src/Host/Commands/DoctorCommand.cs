using Masterplan.Operations.Monitoring.Doctor;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class DoctorCommand
{
    private static readonly Argument<string?> Cluster = new("name")
    {
        HelpName = "name", Description = "The cluster's name.", Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create() =>
        CommonOptions.Create("doctor", "Check the account, a spec and a cluster, and name remedies. Changes nothing.",
            Cluster, SpecCommand.File).WithRehearsal().Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var spec = parsed.GetValue(SpecCommand.File) is { } file ? SpecCommand.ReadFile(file) : null;
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        host.Patience = TimeSpan.FromMinutes(10);
        var request = new DoctorRequest(parsed.GetValue(Cluster), spec);
        var lines = await host.PostAsync<List<DoctorLine>>("api/doctor", request, cancellationToken);
        parsed.Print(lines, () => lines.ForEach(Write));
        return lines.Exists(line => line.Status == DoctorLine.Failure) ? ExitCodes.Failed : ExitCodes.Success;
    }

    private static void Write(DoctorLine line)
    {
        Console.WriteLine(Printable.Line($"{line.Status,-8} {line.Check}: {line.Message}"));
        var remedy = line.RemedyParts is null ? line.Remedy : Hints.Show(new(line.RemedyParts));
        if (remedy is not null)
            Console.WriteLine(Printable.Line($"         {remedy}"));
    }
}
