"""Lists and follows events, begins a new feed epoch, and rebuilds the counters from the feeds."""
