<#-- The runtime dependencies as a CycloneDX document, without a date or a serial number, so that a build repeats it. -->
{
  "bomFormat": "CycloneDX",
  "specVersion": "1.6",
  "version": 1,
  "components": [
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
    {
      "type": "library",
      "group": "${library.groupId?json_string}",
      "name": "${library.artifactId?json_string}",
      "version": "${library.version?json_string}",
      "purl": "pkg:maven/${library.groupId}/${library.artifactId}@${library.version}",
      "licenses": [<#list entry.getValue() as name>{"license": {"name": "${name?json_string}"}}<#sep>, </#list>]
    }<#sep>,
</#list>

  ]
}
