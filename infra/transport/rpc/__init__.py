"""RPC in nameko's protocol, with time limits and reconnection. See decision 0006."""
