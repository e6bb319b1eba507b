"""What HTTP and RPC share: the declaration of a route, admission, and results."""
