ARG BASE
FROM $BASE
ENV PATH=/app:/usr/sbin:/usr/bin:/sbin:/bin
COPY prepare /usr/sbin/
RUN prepare
COPY metrics /srv/cgi-bin/
COPY work decode store /app/
