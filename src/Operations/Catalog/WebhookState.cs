namespace Masterplan.Host.Clusters.Operations;

[JsonConverter(typeof(JsonStringEnumConverter<WebhookState>))]
internal enum WebhookState
{
    Notified,
    Waiting,
}
