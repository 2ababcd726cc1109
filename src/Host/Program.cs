using Masterplan.Host.Commands;

var root = RootCommandFactory.Create();
HintWriter.Install(root, args);
UserInput.Install();
LoopbackBypass.Install();
return await CommandRunner.RunAsync(root, args);
