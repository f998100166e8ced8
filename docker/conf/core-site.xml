<configuration>
  <property><name>fs.defaultFS</name><value>hdfs://rfs</value></property>
  <property><name>ipc.client.rpc-timeout.ms</name><value>60000</value></property>
  <property><name>ipc.client.connect.timeout</name><value>5000</value></property>
  <property><name>hadoop.caller.context.enabled</name><value>true</value></property>
</configuration>
