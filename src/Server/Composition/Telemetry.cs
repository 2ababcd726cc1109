using System.Collections;
using System.Diagnostics.Metrics;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Pages;
using Masterplan.Server.SignIn;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Masterplan.Server.Composition;

internal static class Telemetry
{
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string Headers = "OTEL_EXPORTER_OTLP_HEADERS";

    /// <summary>.NET's HTTP client writes these spans, without the values of queries.</summary>
    private const string Http = "System.Net.Http";

    /// <summary>Exports traces, measures and logs if OpenTelemetry's standard variables name a collector.</summary>
    public static void AddTelemetry(this IHostApplicationBuilder builder)
    {
        if (Settings.Variable(Endpoint) is not { Length: > 0 } collector)
            return;
        if (Settings.WebAddress(collector) is null)
            throw new ConfigurationException($"The setting {Endpoint}", "", "It is not an address such as http://collector:4317.");
        if (Settings.Variable(Headers)?.Split(',', StringSplitOptions.RemoveEmptyEntries).Any(pair => !pair.Contains('=')) == true)
            throw new ConfigurationException($"The setting {Headers}", "", "It is not a list such as name=value,other=value.");

        // The exporters read the host's configuration, which does not contain the environment.
        builder.Configuration.AddInMemoryCollection(Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Where(variable => ((string)variable.Key).StartsWith("OTEL_", StringComparison.Ordinal))
            .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value));
        builder.Services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService("masterplan",
                serviceInstanceId: $"{Environment.MachineName}:{Environment.ProcessId}").AddEnvironmentVariableDetector())
            .WithTracing(tracing => tracing.AddSource("Masterplan.*", Http).AddOtlpExporter())
            .WithMetrics(metrics => metrics.AddMeter("Masterplan.*", Http).AddOtlpExporter());
        builder.Logging.AddOpenTelemetry(logs =>
        {
            logs.IncludeScopes = true;
            logs.IncludeFormattedMessage = true;
            logs.AddOtlpExporter();
        });
    }

    public static IServiceCollection AddMeasures(this IServiceCollection services)
    {
        services.AddOpenTelemetry().WithMetrics(metrics => metrics
            .AddMeter("Masterplan.*", "System.Net.Http", "Microsoft.AspNetCore.Hosting")
            .AddPrometheusExporter(exporter => exporter.ScrapeResponseCacheDurationMilliseconds = 0));

        // On a virtual clock, several hosts share one process.
        return services.ConfigureOpenTelemetryMeterProvider((provider, metrics) =>
        {
            var own = provider.GetRequiredService<IMeterFactory>();
            metrics.AddView(instrument =>
                instrument.Meter.Scope is IMeterFactory factory && factory != own ? MetricStreamConfiguration.Drop : null);
        });
    }

    public static void MapMeasures(this IEndpointRouteBuilder app) =>
        app.MapPrometheusScrapingEndpoint(DatabaseOutage.MetricsPath).Demand(AccessRole.Viewer);
}
