using System.Text.RegularExpressions;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Follows the quotes, substitutions and here-documents of a script (POSIX, "Shell Command Language").</summary>
internal sealed partial class ShellPlaces(string script)
{
    private readonly Stack<Level> _levels = new([new Level("")]);
    private readonly Queue<Level> _documents = new();
    private readonly List<IReadOnlyList<string>> _commands = [];
    private int _at;

    private Level Current => _levels.Peek();

    /// <summary>The words of each command, with their quotes. Quoted text and here-documents contain no commands.</summary>
    public static List<IReadOnlyList<string>> CommandsOf(string script)
    {
        var places = new ShellPlaces($"{script}\n");
        places.At(script.Length + 1);
        return places._commands;
    }

    /// <summary>Positions must ascend.</summary>
    public ShellPlace At(int position)
    {
        while (_at < position)
            Advance();

        // The position is in a comment, or follows a backslash that leaves it to an inner shell.
        if (_at > position)
            return new(Quoting.Document);
        if (Current is { IsLiteral: true, Reader: CodeKind.Shell })
            return new(Quoting.Document);

        // Arithmetic takes no quotes.
        if (Current.IsArithmetic)
            return new(Quoting.Document, IsEvaluated: true);

        var isEvaluated = _levels.Any(level => level.Reader != CodeKind.None)
            || CodeArguments.KindAfter(Current.Words) != CodeKind.None;
        return new(Current.Quoting, isEvaluated, Current.IsLiteral ? Current.End : null);
    }

    private void Advance()
    {
        if (Current.Quoting == Quoting.Document && script[_at - 1] == '\n' && EndsDocument())
            return;

        var isVerbatim = Current.IsLiteral || Current.Quoting == Quoting.Apostrophes;
        var token = isVerbatim ? $"{script[_at]}" : Token().Match(script, _at).Value;
        if (Current.Quoting == Quoting.None && TakesUnquoted(token))
            return;

        _at += token.Length;
        Current.Word.Append(token);
        if (!isVerbatim && Current.Quoting != Quoting.Escapes && token is "$(" or "`")
            Open(token);
        else
            Current.Quoting = QuotingAfter(token);
    }

    private Quoting QuotingAfter(string token) => (Current.Quoting, token) switch
    {
        (Quoting.None, "\"") => Quoting.Quotes,
        (Quoting.None, "'") => Quoting.Apostrophes,
        (Quoting.None, "$'") => Quoting.Escapes,
        (Quoting.Quotes, "\"") or (Quoting.Apostrophes or Quoting.Escapes, "'" or "$'") => Quoting.None,
        _ => Current.Quoting,
    };

    /// <summary>False if the token is part of a word.</summary>
    private bool TakesUnquoted(string token)
    {
        if (token == "#" && Current.Word.Length == 0)
        {
            _at += RestOfLine().Length;
            return true;
        }

        if (token == "<" && !Current.IsArithmetic && DocumentStart().Match(script, _at) is { Success: true } start)
        {
            Announce(start.Groups["delimiter"].Value, stripsTabs: start.Value.StartsWith("<<-", StringComparison.Ordinal));
            _at += start.Length;
            return true;
        }

        if (token != Current.End && token is not (" " or "\t" or "\\\n" or "\n" or ";" or "&" or "|" or "(" or ")"))
            return false;

        _at += token.Length;
        Current.EndWord();
        if (token is not (" " or "\t" or "\\\n"))
            EndCommand();
        if (token == Current.End)
            _levels.Pop();
        else if (token == "(")
            Open(token);
        else if (token == "\n")
            BeginDocument();
        return true;
    }

    private void EndCommand()
    {
        if (!Current.IsArithmetic)
            _commands.Add([.. Current.Words]);
        Current.Words.Clear();
    }

    private void Open(string token)
    {
        var isArithmetic = token == "(" && (Current.IsArithmetic || script.AsSpan(0, _at).EndsWith("(("));
        _levels.Push(new(token == "`" ? "`" : ")")
        {
            IsArithmetic = isArithmetic,
            Reader = isArithmetic ? CodeKind.Other : CodeKind.None,
        });
    }

    private void Announce(string written, bool stripsTabs)
    {
        Current.EndWord();
        var delimiter = string.Concat(written.Split('\'', '"', '\\'));
        var piped = RestOfLine().Split('|') is [_, .., var last] ? last.Trim().Split(' ') : [];
        var reader = CodeArguments.KindOfInput(Current.Words);
        _documents.Enqueue(new(delimiter)
        {
            Quoting = Quoting.Document,
            IsLiteral = delimiter != written,
            StripsTabs = stripsTabs,
            Reader = reader == CodeKind.None ? CodeArguments.KindOfInput(piped) : reader,
        });
    }

    private void BeginDocument()
    {
        if (_documents.TryDequeue(out var document))
            _levels.Push(document);
    }

    private bool EndsDocument()
    {
        var line = RestOfLine();
        if ((Current.StripsTabs ? line.TrimStart('\t') : line).TrimEnd('\r') != Current.End)
            return false;

        _at += line.Length + 1;
        _levels.Pop();
        BeginDocument();
        return true;
    }

    private string RestOfLine() => script.IndexOf('\n', _at) is >= 0 and var end ? script[_at..end] : script[_at..];

    [GeneratedRegex(@"\G(" + ValueReference.Pattern + @"|\\.|\$[(']|<<<|.)", RegexOptions.Singleline)]
    private static partial Regex Token();

    [GeneratedRegex("""\G<<-?[ \t]*(?<delimiter>('[^'\n]*'|"[^"\n]*"|[^\s;&|<>()'"])+)""")]
    private static partial Regex DocumentStart();

    /// <summary>The script itself, a substitution, a group in parentheses or a here-document.</summary>
    private sealed class Level(string end)
    {
        public string End => end;

        public Quoting Quoting { get; set; }

        public bool IsArithmetic { get; init; }

        /// <summary>A here-document with a quoted delimiter.</summary>
        public bool IsLiteral { get; init; }

        public bool StripsTabs { get; init; }

        /// <summary>The language in which the expanded text is read again.</summary>
        public CodeKind Reader { get; init; }

        /// <summary>The finished words of the current command.</summary>
        public List<string> Words { get; } = [];

        public StringBuilder Word { get; } = new();

        public void EndWord()
        {
            if (Word.Length > 0)
                Words.Add(Word.ToString());
            Word.Clear();
        }
    }
}

/// <summary>The delimiter is set in a here-document that expands nothing.</summary>
internal sealed record ShellPlace(Quoting Quoting, bool IsEvaluated = false, string? Delimiter = null);

internal enum Quoting
{
    None,
    Apostrophes,
    Quotes,

    /// <summary>bash's $'…'.</summary>
    Escapes,

    /// <summary>Quotes have no meaning, as in a here-document.</summary>
    Document,
}
