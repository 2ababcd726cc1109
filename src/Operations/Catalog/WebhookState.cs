namespace Masterplan.Operations.Catalog;

[JsonConverter(typeof(JsonStringEnumConverter<WebhookState>))]
internal enum WebhookState
{
    Notified,
    Waiting,
}
