using System.Runtime.CompilerServices;

namespace Masterplan.Host.Pages;

internal static class Words
{
    public static Html Time(DateTimeOffset time) =>
        Html.Of($"<time datetime=\"{time:O}\">{time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC</time>");

    public static Html Clock(DateTimeOffset time) => Html.Of($"<time datetime=\"{time:O}\">{time.UtcDateTime:HH:mm:ss}</time>");

    public static string Took(TimeSpan time) => time switch
    {
        { TotalHours: >= 1 } => $"{(int)time.TotalHours} h {time.Minutes} min",
        { TotalMinutes: >= 1 } => $"{time.Minutes} min {time.Seconds} s",
        _ => $"{Math.Max(0, time.TotalSeconds):0.0} s",
    };

    public static string Count(int number, string one, string many) => $"{number} {(number == 1 ? one : many)}";

    public static Html State(string kind, string text) => Html.Of($"<span class=\"state {kind}\">{text}</span>");

    public static Html Cloud(string? cloud) => cloud is null ? Html.Empty : State("idle", CloudName.Label(cloud));

    public static Html RunState(RunLine run) => run switch
    {
        { Incidents: > 0, IsOver: false } => State("bad", "suspended"),
        { IsIdle: true } => State("idle", run.StatusText),
        { Status: "succeeded" } => State("good", "succeeded"),
        { Status: "failed" } => State("bad", "failed"),
        { Status: "cancelled" } => State("idle", "cancelled"),
        { IsPaused: true } => State("warn", "paused"),
        _ => State("busy", "under way"),
    };
}

/// <summary>Encodes everything that is inserted, except other pieces of HTML.</summary>
internal readonly record struct Html(string Text)
{
    public static Html Empty { get; } = new("");

    public static Html Of(Builder builder) => new(builder.ToString());

    public static Html Each<T>(IEnumerable<T> items, Func<T, Html> render) => new(string.Concat(items.Select(item => render(item).Text)));

    public override string ToString() => Text;

    [InterpolatedStringHandler]
    internal readonly struct Builder(int literalLength, int formattedCount)
    {
        private readonly StringBuilder _text = new(literalLength + (formattedCount * 16));

        public void AppendLiteral(string literal) => _text.Append(literal);

        public void AppendFormatted(Html piece) => _text.Append(piece.Text);

        public void AppendFormatted<T>(T value) => _text.Append(WebUtility.HtmlEncode(value?.ToString()));

        public void AppendFormatted<T>(T value, string format)
            where T : IFormattable => _text.Append(WebUtility.HtmlEncode(value.ToString(format, null)));

        public override string ToString() => _text.ToString();
    }
}
