using System.CommandLine;
using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Tests.Manual;

internal static class CommandReference
{
    private static readonly string[] OptionColumns = ["option", "description"];

    private static readonly List<Option> Shared =
        [.. typeof(CommonOptions).GetProperties().Select(property => property.GetValue(null)).OfType<Option>()];

    public static Markdown Generate()
    {
        var root = RootCommandFactory.Create();
        var page = new Markdown();
        page.Table(["command", "description"], Children(root).Select(Overview));

        page.Heading(2, "Shared options");
        page.Paragraph("Every command takes these options:");
        page.Table(OptionColumns, Shared.Where(root.Options.Contains).Select(Row));
        page.Paragraph("Each command below lists which of these it takes:");
        page.Table(OptionColumns, Shared.Except(root.Options).Select(Row));

        foreach (var command in Children(root))
            Describe(page, command, command.Name, level: 2);
        return page;
    }

    private static IEnumerable<Command> Children(Command parent) => parent.Subcommands.Where(command => !command.Hidden);

    private static string[] Overview(Command command) => [$"[`{command.Name}`](#{command.Name})", DescriptionOf(command)];

    /// <summary>The help repeats the name by which the program was called.</summary>
    private static string DescriptionOf(Command command) =>
        command.Description!.Replace(CalledName.Current.ToString(), "masterplan", StringComparison.Ordinal);

    private static void Describe(Markdown page, Command command, string path, int level)
    {
        page.Heading(level, path);
        page.Paragraph(DescriptionOf(command));
        if (command.Action is not null)
            page.Paragraph(Markdown.Code(Usage(command, path)));

        var own = command.Options.Where(option => !option.Hidden).Except(Shared);
        var arguments = command.Arguments.Where(argument => argument != CommonOptions.Cluster && argument.Description is not null);
        page.Table(["argument or option", "description"], [.. arguments.Select(Row), .. own.Select(Row)]);

        var shared = Shared.Where(command.Options.Contains).Select(option => option.Name).ToList();
        if (shared.Count > 0)
            page.Paragraph($"[Shared options](#shared-options): {Markdown.Codes(shared)}.");
        foreach (var child in Children(command))
            Describe(page, child, $"{path} {child.Name}", level + 1);
    }

    private static string Usage(Command command, string path)
    {
        var arguments = command.Arguments.Select(
            argument => argument.Arity.MinimumNumberOfValues == 0 ? $"[{NameOf(argument)}]" : NameOf(argument));
        var required = command.Options.Where(option => option.Required).Select(NameOf);
        return string.Join(' ', ["masterplan", path, .. arguments, .. required]);
    }

    private static string[] Row(Argument argument) => [Markdown.Code(NameOf(argument)), argument.Description!];

    private static string[] Row(Option option)
    {
        var namesDefault = option.Description!.Contains("(default", StringComparison.Ordinal);
        var value = option.HasDefaultValue && !namesDefault ? option.GetDefaultValue() : null;
        var standard = value is string or int or Enum ? $"Default: `{value.ToString()!.ToLowerInvariant()}`." : null;
        return [Markdown.Code(NameOf(option)), Markdown.Sentences(option.Description, standard)];
    }

    private static string NameOf(Argument argument) => argument.Name.ToUpperInvariant();

    private static string NameOf(Option option) =>
        option.Arity.MinimumNumberOfValues == 0 ? option.Name : $"{option.Name} {option.HelpName ?? "VALUE"}";
}
