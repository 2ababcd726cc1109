using Masterplan.Operations.Catalog;

namespace Masterplan.Server.Pages.Admin;

/// <summary>A page for admins: a table, a form that adds a row, and the actions on a row. The API's own code makes each change.</summary>
internal abstract class AdminList
{
    public abstract string Path { get; }

    public abstract string Title { get; }

    /// <summary>The first one is the name.</summary>
    public abstract string[] Columns { get; }

    /// <summary>The text of the form's button, and its name in the audit log.</summary>
    public abstract string Addition { get; }

    public abstract IReadOnlyList<FormField> Fields { get; }

    public abstract IReadOnlyList<AdminAction> Actions { get; }

    public abstract Task<IEnumerable<AdminRow>> ReadAsync(HttpContext context);

    public abstract Task<AdminOutcome> AddAsync(FormValues form, HttpContext context);

    /// <summary>A name may have slashes, so it goes into the query.</summary>
    public string PathOf(AdminAction action, string id) => $"{Path}/{action.Route}{QueryString.Create("id", id)}";

    /// <summary>Null for an empty field.</summary>
    protected static List<string>? Items(string text) =>
        text.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries) is [_, ..] items ? [.. items] : null;
}

/// <summary>A cell is a text or a time.</summary>
internal sealed record AdminRow(string Name, params object?[] Cells)
{
    public string Id { get; init; } = Name;
}

/// <summary>A new key is shown in the answer to its form, and never again.</summary>
internal sealed record AdminOutcome(string Text, string? ShownOnce = null);

/// <summary>Each action first asks on a page of its own. The act returns the API's answer.</summary>
internal sealed record AdminAction(
    string Label,
    string Audited,
    Func<string, HttpContext, Task<AdminQuestion>> AskAsync,
    Func<string, FormValues, HttpContext, Task<IResult>> ActAsync)
{
    public const string Removal = "Remove";

    public string Route => Label.ToLowerInvariant().Replace(' ', '-');

    public static Func<string, HttpContext, Task<AdminQuestion>> Asking(string sentence, params FormField[] fields) =>
        (_, _) => Task.FromResult(new AdminQuestion([sentence], fields));
}

internal sealed record AdminQuestion(IReadOnlyList<string> Sentences, IReadOnlyList<FormField> Fields);
