using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Api;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Masterplan.Server.Pages.Admin;

internal sealed class ChannelList : AdminList
{
    private static readonly string[] Kinds = [NotificationChannel.Slack, NotificationChannel.Webhook, NotificationChannel.Mail];

    public override string Path => "/admin/channels";

    public override string Title => "Channels";

    public override string[] Columns => ["Name", "Kind", "Unsent messages", "Last error"];

    public override string Addition => NotificationEndpoints.Addition;

    public override IReadOnlyList<FormField> Fields =>
    [
        new("name", "Name", FieldKind.Text) { IsRequired = true },
        new("kind", "Kind", FieldKind.Choice) { Options = Kinds },
        new("address", "Address of the webhook, or smtp://USER:PASSWORD@HOST:587", FieldKind.Secret) { IsRequired = true },
        new("from", "Sender, for mail", FieldKind.Text),
        new("to", "Recipients with commas, for mail", FieldKind.Text),
    ];

    public override IReadOnlyList<AdminAction> Actions =>
    [
        new("Test", NotificationEndpoints.Test, AdminAction.Asking("This sends a test message to the channel."), TestAsync),
        new(AdminAction.Removal, NotificationEndpoints.Removal, AdminAction.Asking("Its unsent messages are dropped."),
            (name, _, context) => Task.FromResult(NotificationEndpoints.Remove(name, context.Service<NotificationChannels>()))),
    ];

    public override async Task<IEnumerable<AdminRow>> ReadAsync(HttpContext context)
    {
        var view = await NotificationEndpoints.ReadAsync(
            context.Service<NotificationChannels>(), context.Service<Notifier>(), context.RequestAborted);
        return view.Channels.Select(channel => new AdminRow(channel.Name, channel.Kind, channel.Unsent, channel.Error));
    }

    public override Task<AdminOutcome> AddAsync(FormValues form, HttpContext context)
    {
        var sender = form["from"].Trim() is [_, ..] typed ? typed : null;
        var request = new ChannelRequest(form["kind"], form["address"], sender, Items(form["to"]));
        var added = NotificationEndpoints.Add(form["name"].Trim(), request, context.Service<NotificationChannels>(), context.Response);
        var advice = added.SigningKey is null ? "" : " Copy the key that signs its requests now. It is shown only this once.";
        return Task.FromResult(new AdminOutcome($"The channel '{added.Name}' was added.{advice}", added.SigningKey));
    }

    private static async Task<IResult> TestAsync(string name, FormValues form, HttpContext context)
    {
        var (channels, sender) = (context.Service<NotificationChannels>(), context.Service<INotificationSender>());
        var answer = await NotificationEndpoints.TestAsync(name, context, channels, sender, context.Service<TimeProvider>());
        return answer is Ok<ChannelTest> { Value.Error: { } error } ? Problems.Of(StatusCodes.Status502BadGateway, error) : answer;
    }
}
