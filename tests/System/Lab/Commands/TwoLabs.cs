using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Commands;

/// <summary>Two small labs, built at the same time.</summary>
public sealed class TwoLabs : IAsyncLifetime
{
    internal LabProcess One { get; private set; } = null!;

    internal LabProcess Other { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (!LabHost.CanRun)
            return;
        One = LabProcess.Start("one", masters: 1, workers: 1);
        Other = LabProcess.Start("other", masters: 1, workers: 1);
        await Task.WhenAll(One.UntilBuiltAsync(), Other.UntilBuiltAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (LabHost.CanRun)
            await Task.WhenAll(One.DisposeAsync().AsTask(), Other.DisposeAsync().AsTask());
    }
}
