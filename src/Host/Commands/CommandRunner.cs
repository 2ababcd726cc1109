using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands.Help;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class CommandRunner
{
    public static async Task<int> RunAsync(RootCommand root, string[] args, CancellationToken cancellationToken = default)
    {
        var parsed = root.Parse(args);
        if (parsed.Errors.Count > 0)
        {
            await RefuseAsync(root, parsed, hasArguments: args.Length > 0);
            return ExitCodes.BadInput;
        }

        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        ConsoleCancelEventHandler interrupt = (_, pressed) =>
        {
            pressed.Cancel = !interrupted.IsCancellationRequested;
            interrupted.Cancel();
        };
        Console.CancelKeyPress += interrupt;
        try
        {
            EmptyValues.Refuse(parsed.RootCommandResult);
            UseAccount(parsed);

            // After Ctrl-C, a self-test needs minutes to tear its cluster down.
            TimeSpan? patience = parsed.CommandResult.Command.Name == SelftestCommand.Name ? null : TimeSpan.FromSeconds(10);
            return await parsed.InvokeAsync(
                new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = patience },
                interrupted.Token);
        }
        catch (Exception exception) when (Report(exception, parsed.GetValue(CommonOptions.Json)) is var code)
        {
            return code;
        }
        finally
        {
            Console.CancelKeyPress -= interrupt;
        }
    }

    private static async Task RefuseAsync(RootCommand root, ParseResult parsed, bool hasArguments)
    {
        if (!hasArguments)
        {
            var overview = CommandOverview.Text(root, CalledName.Current.ToString());
            await Console.Error.WriteAsync($"{overview}\n");
            return;
        }

        foreach (var line in Suggestions.Refusal(parsed))
            await Console.Error.WriteLineAsync(line);
    }

    private static void UseAccount(ParseResult parsed)
    {
        if (parsed.GetValue(CommonOptions.Account) is not { } account)
            return;
        if (parsed.ServerAddress() is not null)
            throw new ConfigurationException("The option --account", "", "A server uses its own credentials. Leave it out.");
        if (parsed.GetValue(CommonOptions.Cloud) == CloudChoice.Rehearsal)
            throw new ConfigurationException("The option --account", "", "It cannot be combined with `--cloud rehearsal`.");
        Settings.Override(ExoAccounts.SettingsOf(account));
    }

    private static int Report(Exception exception, bool json)
    {
        var code = ExitCodes.Of(exception);
        if (code == ExitCodes.Interrupted)
        {
            Console.Error.WriteLine("masterplan: interrupted. The same command continues where it stopped.");
            return code;
        }

        var message = code == ExitCodes.Unexpected && Environment.GetEnvironmentVariable("MASTERPLAN_DEBUG") is { Length: > 0 }
            ? exception.ToString() : exception.Message;

        // A bug may interrupt a command whose run has begun.
        int? changes = code == ExitCodes.Unexpected ? null : 0;
        if (json)
            Console.WriteLine(JsonSerializer.Serialize(
                new { run = (string?)null, status = "failed", error = message, exitCode = code, changes },
                JsonSerializerOptions.Web));
        Console.Error.WriteLine($"masterplan: {message}");
        return code;
    }
}

internal static class RootCommandFactory
{
    private const string Description =
        "Masterplan builds, grows, upgrades and repairs multi-master Kubernetes clusters on Exoscale, as durable workflows.";

    public static RootCommand Create()
    {
        var root = new RootCommand(Description) { CommonOptions.Data, CommonOptions.Json, CommonOptions.Account };
        var operations =
            OperationCommand.All(UpgradeCheckCommand.Use(), UnlockCommand.Use(), CertificatesCommand.Use(), BackupCommand.Use());
        foreach (var command in operations.Concat(Others()))
            root.Subcommands.Add(command);
        HelpPages.AddTo(root);
        return root;
    }

    private static IEnumerable<Command> Others() =>
    [
        InitCommand.Create(),
        DoctorCommand.Create(),
        SelftestCommand.Create(),
        StatusCommand.Create(),
        SshCommand.Create(),
        LogsCommand.Create(),
        PlanCommand.Create(),
        SpecCommand.Create(),
        KubeconfigCommand.Create(),
        KubeconfigCommand.SshKey(),
        RunCommand.Create(),
        StagedUpgradeCommand.Create(),
        RunsCommand.Create(),
        SchedulesCommand.Create(),
        ApprovalsCommand.Create(),
        NotificationsCommand.Create(),
        SupportBundleCommand.Create(),
        ForgetCommand.Create(),
        WorkflowsCommand.Create(),
        RehearsalCommand.Create(), SimulateCommand.Create(),
        ServeCommand.Create(),
        UsersCommand.Users(), UsersCommand.Groups(),
        KeysCommand.Create(),
        AuditCommand.Create(),
        KeyRingCommand.Create(),
        DataCommands.Migrate(),
        DataCommands.Export(),
        DataCommands.Import(),
        PlanCommand.Artifacts(),
        RegistryCommands.Login(),
        RegistryCommands.Logout(),
        SecretsCommand.Create(),
        CompletionCommand.Create(),
    ];
}
