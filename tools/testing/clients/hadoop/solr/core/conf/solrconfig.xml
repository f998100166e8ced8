<config>
  <luceneMatchVersion>8.11</luceneMatchVersion>
  <schemaFactory class="ClassicIndexSchemaFactory"/>
  <directoryFactory name="DirectoryFactory" class="solr.HdfsDirectoryFactory">
    <str name="solr.hdfs.home">${solr.hdfs.home}</str>
    <str name="solr.hdfs.confdir">${solr.hdfs.confdir}</str>
    <bool name="solr.hdfs.blockcache.enabled">false</bool>
  </directoryFactory>
  <indexConfig><lockType>hdfs</lockType></indexConfig>
  <requestHandler name="/select" class="solr.SearchHandler"/>
  <updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
</config>
