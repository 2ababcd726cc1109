using System.Collections.Immutable;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution.Hosts;

namespace Masterplan.Runtime.Execution;

internal sealed class RunEventHub(HostNotifications notifications) : IRunEvents
{
    private const int Capacity = 10_000;
    private ImmutableArray<Subscription> _subscriptions = [];

    public void Publish(RunEvent runEvent)
    {
        notifications.Add(runEvent);
        PublishLocally(runEvent);
    }

    public void PublishLocally(RunEvent runEvent)
    {
        foreach (var subscription in _subscriptions)
            subscription.Write(runEvent);
    }

    IRunEventSubscription IRunEvents.Subscribe(Predicate<RunEvent>? filter) => Subscribe(filter);

    public Subscription Subscribe(Predicate<RunEvent>? filter = null)
    {
        var channel = Channel.CreateBounded<RunEvent>(new BoundedChannelOptions(Capacity) { FullMode = BoundedChannelFullMode.DropOldest });
        var subscription = new Subscription(this, channel, filter);
        ImmutableInterlocked.Update(ref _subscriptions, subscriptions => subscriptions.Add(subscription));
        return subscription;
    }

    internal sealed class Subscription(RunEventHub hub, Channel<RunEvent> channel, Predicate<RunEvent>? filter) : IRunEventSubscription
    {
        public ChannelReader<RunEvent> Reader => channel.Reader;

        public void Write(RunEvent runEvent)
        {
            if (filter is null || filter(runEvent))
                channel.Writer.TryWrite(runEvent);
        }

        public IAsyncEnumerable<RunEvent> ReadAllAsync(CancellationToken cancellationToken) =>
            channel.Reader.ReadAllAsync(cancellationToken);

        public void Dispose()
        {
            ImmutableInterlocked.Update(ref hub._subscriptions, subscriptions => subscriptions.Remove(this));
            channel.Writer.TryComplete();
        }
    }
}

public interface IRunEvents
{
    /// <summary>A subscriber that is more than 10,000 events behind loses the oldest ones. Dispose of the result to unsubscribe.</summary>
    IRunEventSubscription Subscribe(Predicate<RunEvent>? filter = null);
}
