"""Code that HTTP and RPC share: route declarations, overload protection and responses."""
