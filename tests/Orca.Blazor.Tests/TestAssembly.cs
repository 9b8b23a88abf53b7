// Runs wait more than they work: several go side by side on few processors.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
