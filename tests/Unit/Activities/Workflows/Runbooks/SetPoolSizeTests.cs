using Masterplan.Activities.Workflows.Runbooks;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class SetPoolSizeTests
{
    [Theory]
    [InlineData(3, 4, "worker-add")]
    [InlineData(3, 3, "worker-add")]
    [InlineData(4, 3, "worker-remove")]
    [InlineData(1, 0, "worker-remove")]
    [InlineData(0, 0, "worker-remove")]
    public void The_operation_accepts_the_total(int held, int wanted, string operation) =>
        SetPoolSize.OperationFor(held, wanted).ShouldBe(operation);
}
