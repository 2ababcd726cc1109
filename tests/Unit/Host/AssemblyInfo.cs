// With ParallelMode.All, the servers of all classes would live at once, and each would listen to all metrics.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.Collections, MaxThreads = 3)]
