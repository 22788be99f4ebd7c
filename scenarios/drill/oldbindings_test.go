package drill

import "testing"

func TestOldClaimsAreBoundToTheVolumesThatTheyName(t *testing.T) {
	const volume = `
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk},
  spec: {capacity: {storage: 9Gi}, accessModes: [ReadWriteMany], nfs: {server: nas, path: /}}}`
	const classed = "spec: {storageClassName: nas, "
	named := with(withSharedClaim(shop, "files"), "{accessModes", "{volumeName: disk, accessModes") + volume
	further := "\n---" + with(named, "web", "other", "files", "more", "disk", "second")
	rival := "\n---" + with(withSharedClaim(shop, "cache"), "web", "other", "spec: {accessModes", classed+"accessModes")
	contested := rival + "\n---" + with(named, "spec: {volumeName", classed+"volumeName", "spec: {capacity", classed+"capacity")
	checkDeployments(t, []changeCase{
		{name: "no default class", old: plain(named), present: plain(with(named, "web:1", "web:2")), says: "judged 1 of 1 changed object"},
		{name: "further pair", old: plain(named), present: plain(named + further), says: "judged 4 of 4 changed objects"},
		{name: "rival claim", old: plain(contested), present: plain(with(contested, "web:1", "web:2")),
			says: "judged 1 of 1 changed object"},
	})
	checkFirstRun(t, "first pair", plain(shop), plain(shop+further), true)
}

func TestANewClaimMayNameAProvisionedVolume(t *testing.T) {
	naming := func(volume string) tree {
		return plain(with(withSharedClaim(shop, "files"), "{accessModes", "{volumeName: "+volume+", accessModes"))
	}
	checkDeployments(t, []changeCase{
		{name: "provisioned", old: plain(shop), present: naming("pvc-40c3f449-0000-4d7f-83ec-0912076a2d7b"), says: "check that it exists"},
	})
	checkFirstRun(t, "other name", plain(shop), naming("disk"), true)
}
