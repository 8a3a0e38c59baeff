<!-- Commands report their own errors, so they turn logging off. Other programs on this class path
     log warnings. "serve" sets the level and format from its configuration, and
     -Dquorate.log=DEBUG enables logging for any command. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="escape" class="io.quorate.cli.serve.EscapingLogConverter"/>
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", UTC} %-5level %nopex%escape(%msg%n%ex{0})</pattern>
    </encoder>
  </appender>
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMDC>false</withMDC>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <logger name="io.quorate" level="${quorate.log:-${quorate.log.default:-WARN}}"/>
  <root level="OFF">
    <appender-ref ref="${quorate.log.format:-text}"/>
  </root>
</configuration>
