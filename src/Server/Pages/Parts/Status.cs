using Masterplan.Operations.Runs;

namespace Masterplan.Server.Pages.Parts;

/// <summary>Each tone has a colour, and a mark for people who cannot see the colour.</summary>
public enum Tone
{
    Bad,
    Warn,
    Busy,
    Good,
    Pending,
    Idle,
}

public sealed record Status(Tone Tone, string Text)
{
    public string Css => Tone.ToString().ToLowerInvariant();

    public static Status Bad(string text) => new(Tone.Bad, text);

    public static Status Warn(string text) => new(Tone.Warn, text);

    public static Status Busy(string text) => new(Tone.Busy, text);

    public static Status Good(string text) => new(Tone.Good, text);

    public static Status Pending(string text) => new(Tone.Pending, text);

    public static Status Idle(string text) => new(Tone.Idle, text);

    internal static Status Of(RunLine run) => run switch
    {
        { Incidents: > 0, IsOver: false } or { Status: RunLine.Suspended } => Bad("suspended"),
        { IsIdle: true } => Idle(run.StatusText),
        { HandledFailure: not null } => Warn(run.StatusText),
        { Status: "succeeded" } => Good("succeeded"),
        { Status: "failed" } => Bad(run.StatusText),
        { SkippedBecause: not null } => Warn(run.StatusText),
        { Status: "cancelled" } => Idle("cancelled"),
        { IsPaused: true } => Warn("paused"),
        { IsQueued: true } => Pending(run.StatusText),
        _ => Busy("running"),
    };
}
