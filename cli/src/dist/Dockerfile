# In the unpacked archive: docker build -t quorate .
# The replica listens on all addresses, so it starts only with TLS. See README.md.
FROM docker.io/library/eclipse-temurin:25-jre
COPY . /opt/quorate
RUN install -d -o 10001 -g 10001 /var/lib/quorate
USER 10001:10001
WORKDIR /var/lib/quorate
VOLUME /var/lib/quorate
# Leave half of the memory limit for network buffers, the JVM itself and the page cache.
ENV QUORATE_OPTS=-XX:MaxRAMPercentage=50
EXPOSE 7101
ENTRYPOINT ["/opt/quorate/quorate"]
CMD ["serve", "--config", "/opt/quorate/conf/quorate.conf", "--node", "n1", "--set", "listen=0.0.0.0"]
