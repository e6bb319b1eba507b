AMQP_URI: ${AMQP_URI}
# Only Samtal may declare nameko-rpc and the services' exchanges.
rpc_exchange: ${RPC_EXCHANGE}
DECLARE_EVENT_EXCHANGES: false
# With amqps://, add this line with the URI's host name. Without it, nameko does not check the name.
# AMQP_SSL: {server_hostname: samtal.example.org}
