using System.ComponentModel;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Access;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Setup;

namespace Masterplan.Server.Api;

internal static class NotificationEndpoints
{
    public const string Addition = HeldCredentials.AddChannel;
    public const string Removal = "Remove a channel";
    public const string Test = "Test a channel";

    private const string Channel = "/notifications/channels/{name}";

    public static void MapNotifications(this IEndpointRouteBuilder api)
    {
        api.MapGet("/notifications", ReadAsync)
            .Answers<NotificationsView>("The channels without their addresses, and the problems that were reported and are not over.");
        api.MapPost(Channel, Add).Audited(Addition)
            .Answers<NewChannel>("Adds a channel. The answer is the only place where a webhook's signing key can be read.", 400);
        api.MapDelete(Channel, Remove).Audited(Removal).Does("Removes a channel and its unsent messages.", 404);
        api.MapPost($"{Channel}/test", TestAsync).Audited(Test, AccessRole.Operator)
            .Answers<ChannelTest>("Sends a test message, and says whether the channel took it.", 404);
    }

    public static async Task<NotificationsView> ReadAsync(NotificationChannels channels, Notifier notifier, CancellationToken token)
    {
        var state = await notifier.ReadAsync(token);
        var lines =
            from channel in channels.Names().Select(channels.Find).OfType<NotificationChannel>()
            let unsent = state.Unsent.FirstOrDefault(one => one.Channel == channel.Name)
            select new ChannelLine(channel.Name, channel.Kind, unsent?.Count ?? 0, unsent?.Error);
        return new([.. lines], [.. state.Open.Select(NoticeLine.Of)]);
    }

    public static NewChannel Add(string name, ChannelRequest request, NotificationChannels channels, HttpResponse response)
    {
        var channel = new NotificationChannel(name, request.Kind ?? "", request.Address?.Trim() ?? "")
        {
            SigningKey = request.Kind == NotificationChannel.Webhook ? WebNotice.NewSigningKey() : null,
            From = request.From,
            To = request.To ?? [],
        };
        channels.Add(channel);
        AuditTrail.Describe($"{Addition}: {name} ({channel.Kind})");
        response.Headers.CacheControl = "no-store";
        return new(name, channel.Kind, channel.SigningKey);
    }

    public static IResult Remove(string name, NotificationChannels channels) =>
        channels.Remove(name) ? Results.NoContent() : Unknown(name);

    public static async Task<IResult> TestAsync(
        string name, HttpContext context, NotificationChannels channels, INotificationSender sender, TimeProvider clock)
    {
        if (channels.Find(name) is not { } channel)
            return Unknown(name);
        var notice = new Notice("Test message", $"The channel '{name}' works.") { At = clock.GetUtcNow() };
        try
        {
            await sender.SendAsync(channel, notice, context.RequestAborted);
            return Results.Ok(new ChannelTest(name, IsSent: true, null));
        }
        catch (NotificationException refused)
        {
            return Results.Ok(new ChannelTest(name, IsSent: false, refused.Message));
        }
    }

    private static IResult Unknown(string name) => Problems.Of(StatusCodes.Status404NotFound,
        $"No channel is called '{name}'. `masterplan notifications` lists them.", exitCode: ExitCodes.BadInput);
}

internal sealed record ChannelRequest(
    [property: Description("webhook, slack or mail.")] string? Kind,
    [property: Description("The webhook's address, or the mail server's, as in smtp://USER:PASSWORD@HOST:587.")] string? Address,
    [property: Description("The sender of mail.")] string? From = null,
    [property: Description("The recipients of mail.")] IReadOnlyList<string>? To = null);

internal sealed record NewChannel(string Name, string Kind, string? SigningKey);

internal sealed record ChannelTest(string Name, bool IsSent, string? Error);

/// <summary>The error is why the unsent messages could not be sent.</summary>
internal sealed record ChannelLine(string Name, string Kind, int Unsent, string? Error);

internal sealed record NotificationsView(IReadOnlyList<ChannelLine> Channels, IReadOnlyList<NoticeLine> Problems);
