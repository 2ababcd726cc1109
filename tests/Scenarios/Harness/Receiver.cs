using System.Threading.Channels;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Rehearsals.Harness;

/// <summary>Records a webhook's requests, and answers them.</summary>
public sealed class Receiver : IDisposable
{
    private readonly Stage stage;
    private readonly Channel<(string Key, string Body)> taken = Channel.CreateUnbounded<(string, string)>();

    public Receiver(Stage stage, int? port = null)
    {
        this.stage = stage;
        Url = $"{stage.Listen(TakeAsync, port)}/hooks/";
    }

    public string Url { get; }

    /// <summary>If false, requests get no answer.</summary>
    public bool Answers { get; set; } = true;

    public Task<(string Key, string Body)> NextAsync() => taken.Reader.ReadAsync().AsTask().WaitAsync(Stage.Guard, stage.Clock);

    public void Dispose() => taken.Writer.TryComplete();

    private async Task TakeAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        taken.Writer.TryWrite(($"{context.Request.Headers["Idempotency-Key"]}", await reader.ReadToEndAsync()));
        if (!Answers)
            await Task.Delay(Timeout.InfiniteTimeSpan, stage.Clock, context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
