using Masterplan.Lab.Linux;
using Masterplan.Lab.Tests;
using Masterplan.Real;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

// One cluster at a time.
[assembly: Xunit.v3.Parallelization(MaxThreads = 1)]
[assembly: AssemblyFixture(typeof(LabNetwork))]

if (args.Contains("--server") || args.Contains("--internal-msbuild-node"))
    return await TestPlatformTestFramework.RunAsync(args, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
if (LabHost.WhyNot is null && !Switch.IsInside)
    Switch.Enter(args);
return await ConsoleRunner.Run(args);
