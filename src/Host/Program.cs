using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;

var root = RootCommandFactory.Create();
TerminalWriter.Install(root, args);
UserInput.Install();
LoopbackBypass.Install();
return await CommandRunner.RunAsync(root, args);
