using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Spectre.Console;

namespace Masterplan.Server.Exports;

/// <summary>Not an argument, because other users of the machine can read those.</summary>
internal static class Passphrase
{
    private const string Setting = "MASTERPLAN_EXPORT_PASSPHRASE";
    private const int Shortest = 12;

    public static string Ask(FileInfo? file, bool isNew)
    {
        var passphrase = (file is null ? Settings.Read(Setting) : Content(file)) ?? Typed(isNew);
        if (passphrase.Length == 0 || (isNew && passphrase.Length < Shortest))
            throw new ConfigurationException("The passphrase", "",
                $"It has {passphrase.Length} characters; it takes {Shortest} at the least, for it alone protects every key in the export.");
        return passphrase;
    }

    private static string Content(FileInfo file)
    {
        try
        {
            return UserInput.SecretFile(file.FullName);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException("The passphrase", "", $"'{file.FullName}' cannot be read: {exception.Message}");
        }
    }

    private static string Typed(bool isNew)
    {
        if (Console.IsInputRedirected)
            throw new ConfigurationException("The passphrase", "",
                $"There is none, and no terminal to ask at. Set {Setting}, or name a file with --passphrase-file.");
        var passphrase = ReadHidden("Passphrase: ");
        if (isNew && ReadHidden("Once more: ") != passphrase)
            throw new ConfigurationException("The passphrase", "", "It was not the same the second time. Nothing was written.");
        return passphrase;
    }

    public static string ReadHidden(string prompt)
    {
        var errors = new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error), Interactive = InteractionSupport.Yes };
        return AnsiConsole.Create(errors).Prompt(new TextPrompt<string>(Markup.Escape(prompt.TrimEnd())).Secret(mask: null).AllowEmpty());
    }
}
