using Masterplan.Host.Commands;

var root = RootCommandFactory.Create();
HintWriter.Install(root, args);
return await CommandRunner.RunAsync(root, args);
