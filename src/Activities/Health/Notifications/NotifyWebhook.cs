using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Notifications;

[Activity("Masterplan", "Webhooks",
    "Sends the state of a run to a receiver by HTTP POST, and repeats it until the answer is 2xx.",
    DisplayName = "Notify webhook")]
public sealed class NotifyWebhook : DurableActivity
{
    [Required]
    [Input(DisplayName = "URL", Description = "The receiver's http or https address.", Order = -10)]
    public Input<string> Url { get; set; } = default!;

    [Required]
    [Input(
        DisplayName = "Key",
        Description = "The header Idempotency-Key. "
            + "It is the same for each repetition, so that the receiver recognises it.",
        Order = -9)]
    public Input<string> Key { get; set; } = default!;

    [Required]
    [Input(DisplayName = "Body", Description = "The content, as JSON.", UIHint = InputUIHints.MultiLine, Order = -8)]
    public Input<string> Body { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var address = context.Get(Url);
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            throw new ConfigurationException("The webhook", "url", $"'{address}' is not an http or https address.");

        var sender = context.GetRequiredService<IWebhookSender>();
        var key = context.Get(Key) ?? "";
        var body = context.Get(Body) ?? "";
        await sender.SendAsync(url, key, body, cancellationToken);
        return Progress.Done;
    }
}

internal interface IWebhookSender
{
    /// <summary>Sends the key as the header Idempotency-Key. Completes when the answer is 2xx.</summary>
    Task SendAsync(Uri url, string key, string body, CancellationToken cancellationToken);
}
