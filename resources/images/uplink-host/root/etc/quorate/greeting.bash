# shellcheck shell=bash
title 'A host on the uplink'
services web dns ovs-vswitchd
logs /var/log/openvswitch
try 'ip address show provider' 'tcpdump -ni provider'
