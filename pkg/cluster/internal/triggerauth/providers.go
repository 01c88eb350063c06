package triggerauth

import (
	"context"
	"fmt"
	"net/url"
	"strings"
)

// authSpec is the spec of a TriggerAuthentication or ClusterTriggerAuthentication.
type authSpec struct {
	Env        []parameter `json:"env"`
	ConfigMaps []parameter `json:"configMapTargetRef"`
	Secrets    []parameter `json:"secretTargetRef"`
	OAuth2     *oauth2     `json:"oauth2"`

	Vault            secretStore    `json:"hashiCorpVault"`
	Azure            secretStore    `json:"azureKeyVault"`
	GCP              secretStore    `json:"gcpSecretManager"`
	AWS              secretStore    `json:"awsSecretManager"`
	Tokens           []parameter    `json:"boundServiceAccountToken"`
	FilePath         string         `json:"filePath"`
	ServicePrincipal map[string]any `json:"azureServicePrincipal"`
	PodIdentity      struct {
		Provider string `json:"provider"`
	} `json:"podIdentity"`
}

type parameter struct {
	Parameter string `json:"parameter"`
	Name      string `json:"name"`
	Key       string `json:"key"`
	Container string `json:"containerName"`
}

type secretStore struct {
	Secrets []parameter `json:"secrets"`
}

type oauth2 struct {
	TokenURL     string            `json:"tokenUrl"`
	Params       map[string]string `json:"tokenUrlParams"`
	Scopes       []string          `json:"scopes"`
	ClientID     string            `json:"clientId"`
	ClientSecret struct {
		ValueFrom struct {
			Secret parameter `json:"secretKeyRef"`
		} `json:"valueFrom"`
	} `json:"clientSecret"`
}

// provider reads the value of one parameter.
type provider func(context.Context) (string, error)

func fixed(value string, err error) provider {
	return func(context.Context) (string, error) { return value, err }
}

// providers returns the provider of each parameter. Later ones win, in KEDA's order.
func (s *authSpec) providers(in *reader, namespace string) map[string]provider {
	stored := func(kind string, p parameter) provider {
		return func(ctx context.Context) (string, error) {
			return in.value(ctx, dataRef{kind, namespace, p.Name}, p.Key)
		}
	}
	all := map[string]provider{}
	for _, p := range s.Env {
		all[p.Parameter] = func(ctx context.Context) (string, error) { return in.env(ctx, p.Container, p.Name) }
	}
	for _, p := range s.ConfigMaps {
		all[p.Parameter] = stored(kindConfigMap, p)
	}
	for _, p := range s.Secrets {
		all[p.Parameter] = stored(kindSecret, p)
	}
	reject := func(field string, params []parameter) {
		for _, p := range params {
			all[p.Parameter] = fixed("", unsupported(field))
		}
	}
	reject("hashiCorpVault", s.Vault.Secrets)
	reject("azureKeyVault", s.Azure.Secrets)
	reject("gcpSecretManager", s.GCP.Secrets)
	reject("awsSecretManager", s.AWS.Secrets)
	reject("boundServiceAccountToken", s.Tokens)
	if o := s.OAuth2; o != nil {
		query := url.Values{}
		for name, value := range o.Params {
			query.Set(name, value)
		}
		all["clientSecret"] = stored(kindSecret, o.ClientSecret.ValueFrom.Secret)
		for name, value := range map[string]string{
			"oauthTokenURI": o.TokenURL, "clientID": o.ClientID, "scopes": strings.Join(o.Scopes, ","), "endpointParams": query.Encode(),
		} {
			if value != "" {
				all[name] = fixed(value, nil)
			}
		}
	}
	return all
}

// identityError reports a cloud identity, which Dashpot cannot assume.
func (s *authSpec) identityError() error {
	switch {
	case s.PodIdentity.Provider != "" && s.PodIdentity.Provider != "none":
		return unsupported("podIdentity")
	case s.ServicePrincipal != nil:
		return unsupported("azureServicePrincipal")
	}
	return nil
}

func unsupported(field string) error {
	return fmt.Errorf("%s is not supported by Dashpot: use secretTargetRef, configMapTargetRef or env, or keep KEDA's own trigger", field)
}
