using System.Text;
using System.Text.RegularExpressions;

namespace Masterplan.Activities.Tests.Nodes.Programs;

/// <summary>One simple command. Its words have no quotes, and a word that is computed contains a dollar sign.</summary>
internal sealed class ShellCommand
{
    public List<string> Words { get; } = [];

    /// <summary>The files of its redirections.</summary>
    public List<string> Files { get; } = [];

    /// <summary>Its here-documents and here-strings.</summary>
    public List<string> Inputs { get; } = [];
}

/// <summary>Finds the simple commands of a bash script, also those in substitutions. It accepts any text, and runs nothing.</summary>
internal sealed partial class ShellReader
{
    private const int DeepestNesting = 40;
    private const string Computed = "${}";
    private const string EndOfWord = " \t\r\n;&|()<>";

    private static readonly string[] Keywords = ["if", "then", "elif", "else", "fi", "while", "until", "do", "done", "esac", "!", "{", "}"];

    private readonly string _text;
    private readonly List<(ShellCommand Command, string End)> _documents = [];
    private int _place;
    private int _depth;

    public ShellReader(string text)
    {
        _text = text;
        ReadList(end: null);
    }

    public List<ShellCommand> Commands { get; } = [];

    public HashSet<string> Functions { get; } = new(StringComparer.Ordinal);

    private bool HasMore => _place < _text.Length;

    private bool IsAt(string start) => HasMore && _text.AsSpan(_place).StartsWith(start, StringComparison.Ordinal);

    private bool Take(string start)
    {
        if (!IsAt(start))
            return false;

        _place += start.Length;
        return true;
    }

    /// <summary>Leaves the end itself unread.</summary>
    private string TakeUntil(char end)
    {
        var start = Math.Min(_place, _text.Length);
        var found = _text.IndexOf(end, start);
        _place = found < 0 ? _text.Length : found;
        return _text[start.._place];
    }

    private void SkipBlanks()
    {
        while (Take(" ") || Take("\t") || Take("\r") || Take("\\\n"))
            continue;
    }

    /// <summary>Gives up the rest of a text whose nesting would overflow the stack.</summary>
    private void Nest(Action read)
    {
        if (++_depth > DeepestNesting)
            _place = _text.Length;
        else
            read();

        _depth--;
    }

    private void ReadList(string? end)
    {
        var command = new ShellCommand();
        for (SkipBlanks(); HasMore && !(end is not null && Take(end)); SkipBlanks())
        {
            if (ReadPart(command, end))
                continue;

            Commands.Add(command);
            command = new();
        }

        Commands.Add(command);
    }

    /// <summary>False at the end of the command.</summary>
    private bool ReadPart(ShellCommand command, string? end)
    {
        if (IsAt("#"))
            TakeUntil('\n');
        else if (!IsAt("<(") && !IsAt(">(") && Redirection().Match(_text, _place) is { Success: true } redirection)
            ReadRedirection(command, redirection);
        else if (IsAt("("))
            return ReadParenthesis(command);
        else if (ReadSeparator())
            return false;
        else
            return ReadWordOf(command, end);

        return true;
    }

    private bool ReadSeparator()
    {
        if (Take("\n"))
            ReadDocuments();
        else if (Take(";;&") || Take(";;") || Take(";&"))
            ReadPattern();
        else
            return Take(";") || Take("&") || Take("|") || Take(")");

        return true;
    }

    private bool ReadParenthesis(ShellCommand command)
    {
        if (Take("(("))
        {
            Nest(ReadArithmetic);
            return false;
        }

        Take("(");
        SkipBlanks();
        if (!Take(")"))
            Nest(() => ReadList(")"));
        else if (command.Words is [var function])
        {
            Functions.Add(function);
            command.Words.Clear();
        }

        return false;
    }

    private bool ReadWordOf(ShellCommand command, string? end)
    {
        var isAssignment = command.Words.Count == 0 && Assignment().IsMatch(_text, _place);
        var word = ReadWord(end);
        if (word.EndsWith('=') && Take("("))
            SkipWordsUntil(")");
        if (isAssignment)
            return true;

        if (command.Words is ["for" or "select", _] && word == "do")
            return false;
        if (command.Words.Count > 0 || !ReadCompound(word))
            command.Words.Add(word);

        return true;
    }

    /// <summary>False unless the word begins or continues a compound command.</summary>
    private bool ReadCompound(string word)
    {
        switch (word)
        {
            case "[[":
                SkipWordsUntil("]]");
                return true;
            case "case":
                _ = (NextWord(), NextWord());
                ReadPattern();
                return true;
            case "function":
                Functions.Add(NextWord());
                return true;
            default:
                return Keywords.Contains(word);
        }
    }

    /// <summary>The pattern of the next branch of a case, if there is one.</summary>
    private void ReadPattern()
    {
        _place += SpaceAndComments().Match(_text, Math.Min(_place, _text.Length)).Length;
        if (!Take("esac"))
            SkipWordsUntil(")");
    }

    /// <summary>These words are no commands, but their substitutions are.</summary>
    private void SkipWordsUntil(string end)
    {
        while (HasMore && !Take(end))
        {
            if (EndOfWord.Contains(_text[_place]))
                _place++;
            else
                ReadWord(end: null);
        }
    }

    private void ReadArithmetic()
    {
        for (var open = 2; open > 0 && HasMore;)
        {
            if (Take("("))
                open++;
            else if (Take(")"))
                open--;
            else
                ReadExpansionOrLetter();
        }
    }

    private void ReadRedirection(ShellCommand command, Match redirection)
    {
        _place += redirection.Length;
        var (kind, word) = (redirection.Groups["kind"].Value, NextWord());
        if (kind is "<<" or "<<-")
            _documents.Add((command, word));
        else if (kind is "<<<")
            command.Inputs.Add(word);
        else
            command.Files.Add(word);
    }

    private void ReadDocuments()
    {
        foreach (var (command, end) in _documents)
        {
            var document = new StringBuilder();
            while (HasMore && TakeUntil('\n') is var line && line.Trim() != end)
            {
                document.Append(line).Append('\n');
                Take("\n");
            }

            Take("\n");
            command.Inputs.Add(document.ToString());
        }

        _documents.Clear();
    }

    private string NextWord()
    {
        SkipBlanks();
        return ReadWord(end: null);
    }

    private string ReadWord(string? end)
    {
        if (Take("<(") || Take(">("))
        {
            Nest(() => ReadList(")"));
            return Computed;
        }

        var word = new StringBuilder();
        while (HasMore && !EndOfWord.Contains(_text[_place]) && !(end is not null && IsAt(end)))
            word.Append(ReadPiece());

        return word.ToString();
    }

    private string ReadPiece()
    {
        if (Take("'"))
        {
            var literal = TakeUntil('\'');
            Take("'");
            return literal;
        }

        if (Take("$'"))
            return ReadUntil("'", ReadEscapeOrLetter);

        return Take("\"") ? ReadUntil("\"", ReadExpansionOrLetter) : ReadExpansionOrLetter();
    }

    private string ReadUntil(string end, Func<string> read)
    {
        var text = new StringBuilder();
        while (HasMore && !Take(end))
            text.Append(read());

        return text.ToString();
    }

    private string ReadExpansionOrLetter()
    {
        if (Take("$(("))
            Nest(ReadArithmetic);
        else if (Take("$("))
            Nest(() => ReadList(")"));
        else if (Take("`"))
            Nest(() => ReadList("`"));
        else if (Take("${"))
            Nest(() => ReadUntil("}", ReadPiece));
        else
            return ReadEscapeOrLetter();

        return Computed;
    }

    private string ReadEscapeOrLetter()
    {
        if (Take("\\\n") || (Take("\\") && !HasMore))
            return "";

        return _text[_place++].ToString();
    }

    [GeneratedRegex(@"\G([0-9]{0,4}|\{\w{1,40}\})(?<kind><<<|<<-?|&>>?|<[>&]?|>[>&|]?)")]
    private static partial Regex Redirection();

    [GeneratedRegex(@"\G[A-Za-z_]\w*(\[[^\]\n]{0,80}\])?\+?=")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\G(\s|#.*)*")]
    private static partial Regex SpaceAndComments();
}
