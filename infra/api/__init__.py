"""What HTTP and RPC share: route declarations, admission control and the results of methods."""
