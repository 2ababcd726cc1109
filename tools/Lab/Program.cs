using Masterplan.Lab.Commands;

return await LabCommand.RunAsync(args);
