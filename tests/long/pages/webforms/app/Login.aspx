<%@ Page Language="C#" %>
<script runat="server">
void Authenticate(object sender, AuthenticateEventArgs e)
{
    e.Authenticated = Array.IndexOf(
        System.IO.File.ReadAllLines(MapPath("App_Data/users.csv")), Account.UserName + "," + Account.Password) > 0;
}
</script>
<!DOCTYPE html>
<html>
<head runat="server"><title>Log in</title></head>
<body><form runat="server"><asp:Login ID="Account" runat="server" OnAuthenticate="Authenticate" /></form></body>
</html>
