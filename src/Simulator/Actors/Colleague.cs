using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Actors;

/// <summary>A person who works on another cluster. Their pipeline is aimed at this one by mistake, and later they leave.</summary>
internal sealed class Colleague(Scene scene)
{
    private const string Name = "colleague";

    private string _key = "";

    public async Task JoinAsync(string cluster = "elsewhere")
    {
        var accounts = scene.Host.Services.GetRequiredService<Accounts>();
        await accounts.SignInAsync(Name, Name, AccessRole.Operator);
        await accounts.RemoveKeyAsync(Name);
        _key = await accounts.AddKeyAsync(Name, AccessRole.Operator, terms: new(Name, new([cluster], known: [cluster])));
    }

    public async Task MeddleAsync()
    {
        List<string> commands = [$"backup {scene.Name}", .. scene.Runs.Active.Take(1).Select(run => $"runs pause {run.Id}")];
        foreach (var command in commands)
        {
            var typed = await scene.Terminal.TypeWithKeyAsync(command, _key);
            if (typed.ExitCode != ExitCodes.Server || !typed.Errors.Contains("is limited to", StringComparison.Ordinal))
                scene.Break(Promise.Rights, $"A key for another cluster was not refused: {typed}.");
        }
    }

    public async Task LeaveAsync()
    {
        await scene.Terminal.TypeAsync($"users remove {Name}");
        var typed = await scene.Terminal.TypeWithKeyAsync("approvals", _key);
        if (typed.ExitCode == ExitCodes.Success)
            scene.Break(Promise.Rights, "The key of a person who has left still works.");
        else
            scene.Story.Note("A colleague's key for another cluster was refused, and has ended when they left.");
    }
}
