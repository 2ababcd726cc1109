using Masterplan.Activities.Backups.Undeletion;

namespace Masterplan.Activities.Tests.Backups.Undeletion;

public sealed class UndeleteRequestTests
{
    [Fact]
    public void Any_list_of_objects_is_refused_or_reads_the_same_when_it_is_written_again()
    {
        var (random, accepted) = (new Random(46), 0);
        string[] pieces = ["deployment/web", "Secret", ".apps", "/", ",", " ", "\n", "ü"];
        for (var round = 0; round < 2000; round++)
        {
            var request = new UndeleteRequest("shop", string.Concat(random.GetItems(pieces, random.Next(1, 6))), "");
            if (request.Faults().Any())
                continue;

            accepted++;
            request.Names.ShouldNotBeEmpty("Without a name, the whole namespace would return.");
            (request with { Objects = string.Join(',', request.Names) }).Names.ShouldBe(request.Names);
        }

        accepted.ShouldBeInRange(100, 1900);
    }
}
