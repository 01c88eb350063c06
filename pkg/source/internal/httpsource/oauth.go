package httpsource

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

const authOAuth = "oauth"

var (
	tokenURIKey       = metadata.Key{Name: "oauthTokenURI", Auth: metadata.AuthBeforeEnv, Format: "a URL", Meaning: "Token endpoint for authModes oauth (client credentials grant)."}
	clientIDKey       = metadata.Key{Name: "clientID", Auth: metadata.AuthBeforeEnv, Secret: true, Meaning: "Client ID for authModes oauth."}
	clientSecretKey   = metadata.Key{Name: "clientSecret", Auth: metadata.AuthBeforeEnv, Secret: true, Meaning: "Client secret for authModes oauth."}
	scopesKey         = metadata.Key{Name: "scopes", Aliases: []string{"scope"}, Auth: metadata.AuthBeforeEnv, Meaning: "Comma-separated scopes for authModes oauth."}
	endpointParamsKey = metadata.Key{
		Name: "endpointParams", Auth: metadata.AuthBeforeEnv, Secret: true, Format: "a query string such as audience=metrics",
		Meaning: "Extra parameters of the token request for authModes oauth.",
	}
	oauthMode = authMode{authOAuth, []metadata.Key{tokenURIKey, clientIDKey, clientSecretKey, scopesKey, endpointParamsKey}}
)

// oauthClient is a comparable clientcredentials.Config.
type oauthClient struct{ tokenURL, id, secret, scopes, params string }

func parseOAuth(m *metadata.Map) oauthClient {
	o := oauthClient{
		tokenURL: required(m, tokenURIKey, authOAuth), id: required(m, clientIDKey, authOAuth),
		secret: m.Text(clientSecretKey), scopes: m.Text(scopesKey), params: m.Text(endpointParamsKey),
	}
	ParseURL(m, tokenURIKey, true)
	if _, err := url.ParseQuery(o.params); err != nil {
		m.Problem(endpointParamsKey, "")
	}
	return o
}

// authorize adds an OAuth token if the server needs one. Its queries share the token.
func (c *Client) authorize(ctx context.Context, client *http.Client, server Server, request *http.Request) error {
	if server.oauth.tokenURL == "" {
		return nil
	}
	token, _ := c.tokens.Get(server.ID)
	if !token.Valid() {
		var err error
		if token, err = server.oauth.token(ctx, client); err != nil {
			return fmt.Errorf("cannot get an OAuth token: %w", err)
		}
		c.tokens.Put(server.ID, token)
	}
	token.SetAuthHeader(request)
	return nil
}

func (o oauthClient) token(ctx context.Context, client *http.Client) (*oauth2.Token, error) {
	params, _ := url.ParseQuery(o.params) // checked by parseOAuth
	grant := clientcredentials.Config{TokenURL: o.tokenURL, ClientID: o.id, ClientSecret: o.secret, Scopes: driver.SplitList(o.scopes), EndpointParams: params}
	if o.secret == "" { // the client authenticates with its certificate
		grant.AuthStyle = oauth2.AuthStyleInParams
	}
	token, err := grant.Token(context.WithValue(ctx, oauth2.HTTPClient, client))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		return nil, failure.New(fmt.Sprintf("status %d; check oauthTokenURI, clientID, clientSecret and scopes", refused.Response.StatusCode), err)
	}
	if err != nil {
		return nil, failure.Classifier{Address: o.tokenURL, Unknown: "invalid token response; check oauthTokenURI"}.Wrap(err)
	}
	return token, nil
}
