using Masterplan.Server.Pages.Parts;

namespace Masterplan.Host.Tests.Server.Pages.Parts;

public sealed class CommandButtonTests
{
    [Theory]
    [InlineData("compact demo", "/clusters/demo/compact")]
    [InlineData("bootstrap demo --spec FILE", "/clusters/demo/spec")]
    [InlineData("backup demo --verify", "/clusters/demo/drill")]
    [InlineData("certificates demo --renew", "/clusters/demo/certificates")]
    [InlineData("master-replace demo MASTER", "/clusters/demo/master")]
    [InlineData("master-replace demo demo-master-2", "/clusters/demo/master?node=demo-master-2")]
    [InlineData("worker-remove demo --pool gpu --workers 2", "/clusters/demo/workers?pool=gpu&workers=2")]
    [InlineData("rotate demo --complete", "/clusters/demo/rotate?complete=true")]
    [InlineData("maintenance demo --unlock 5f1c", "/clusters/demo/unlock?holder=5f1c")]
    [InlineData("logs demo demo-worker-1 UNIT", "/clusters/demo/nodes/demo-worker-1/logs")]
    [InlineData("runs cancel 5f1c", "/runs/5f1c#actions")]
    public void A_command_leads_to_its_form_with_its_values(string command, string path) =>
        CommandButton.Of(command.Split(' ')).ShouldNotBeNull().Path.ShouldBe(path);

    [Theory]
    [InlineData("masterplan bootstrap demo --start-empty")]
    [InlineData("masterplan upgrade demo --to v1.37.1 --check")]
    [InlineData("masterplan upgrade demo --to")]
    [InlineData("masterplan compact NAME")]
    [InlineData("masterplan ssh demo NODE")]
    public void A_command_that_no_form_equals_stays_a_command(string command) => CommandButton.Of(command.Split(' ')[1..]).ShouldBeNull();
}
