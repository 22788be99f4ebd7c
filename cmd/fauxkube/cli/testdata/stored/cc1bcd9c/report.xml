<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="fauxkube" tests="5">
	<testsuite name="tiny" tests="5" failures="0" errors="0" id="0" time="0.153">
		<properties>
			<property name="costTable" value="built-in (7cd90c20)"></property>
		</properties>
		<testcase name="both replicas run" classname="tiny" time="0.031"></testcase>
		<testcase name="the cluster keeps its promises" classname="tiny" time="0.031"></testcase>
		<testcase name="every step is done" classname="tiny" time="0.031"></testcase>
		<testcase name="every object is as it should be" classname="tiny" time="0.031"></testcase>
		<testcase name="the run reaches its end" classname="tiny" time="0.031"></testcase>
		<system-out><![CDATA[assumed of unknown images (100Mi, starts in 1s, answers every probe, exits 1s after SIGTERM; only plain commands are read): web:1]]></system-out>
	</testsuite>
</testsuites>
