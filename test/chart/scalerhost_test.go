package chart

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestScalerHostIsReachableAndConfined(t *testing.T) {
	const name = "dashpot-scaler-host"
	r, err := render(t, "--set=redis.existingSecret=redis", "--values="+setPath("native"), "--set=scaler.enabled=true,scalerHost.enabled=true")
	if err != nil {
		t.Fatal(err)
	}
	all := objects(t, r.Manifest)
	data, _ := find(all, "Secret", name+"-tls").Object["data"].(map[string]any)
	checkCertificate(t, decoded(t, data["ca.crt"]), decoded(t, data["tls.crt"]), name+".dashpot.svc")
	for _, client := range []string{"dashpot-scaler", "dashpot-adapter"} {
		pod, _ := podTemplate(t, find(all, "Deployment", client))
		if !slices.Contains(pod.Spec.Containers[0].Args, "--scaler-host="+name+".dashpot.svc:9091") || !strings.Contains(pod.String(), name+"-tls") {
			t.Errorf("%s lacks the scaler host's address or Secret", client)
		}
	}

	pod, _ := podTemplate(t, find(all, "Deployment", name))
	if mount := pod.Spec.AutomountServiceAccountToken; mount == nil || *mount || !slices.Contains(pod.Spec.Containers[0].Args, "--ambient-identity=false") {
		t.Errorf("the scaler host has an identity: %v", pod.Spec)
	}
	for _, o := range all {
		if strings.Contains(fmt.Sprint(o.Object["subjects"]), name) {
			t.Errorf("%s grants permissions to the scaler host", o.GetName())
		}
	}
	if policy := fmt.Sprint(find(all, "NetworkPolicy", name)); !strings.Contains(policy, "except:[169.254.0.0/16") {
		t.Errorf("link-local egress is allowed: %s", policy)
	}
}
