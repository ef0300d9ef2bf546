using Holdfast.Lab.Commands;

#pragma warning disable RS0030 // the command line: mistakes go to standard error
return await LabCommandLine.RunAsync(args, Console.Error).ConfigureAwait(false);
#pragma warning restore RS0030
