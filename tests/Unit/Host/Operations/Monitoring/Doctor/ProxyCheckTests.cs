using System.Net;
using Masterplan.Operations.Monitoring.Doctor;

namespace Masterplan.Host.Tests.Operations.Monitoring.Doctor;

public sealed class ProxyCheckTests
{
    [Fact]
    public void Proxy_is_named_without_its_password()
    {
        var check = SourceChecks.OfProxy(new WebProxy("http://user:secret@proxy.example.org:3128"), "ch-gva-2");

        check.ShouldNotBeNull().Cause.ShouldStartWith("Requests to Exoscale use the proxy proxy.example.org:3128. ");
    }

    [Fact]
    public void Without_a_proxy_there_is_no_line() => SourceChecks.OfProxy(new WebProxy(), "ch-gva-2").ShouldBeNull();
}
