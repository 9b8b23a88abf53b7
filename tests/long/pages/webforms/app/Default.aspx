<%@ Page Language="C#" %>
<%@ Import Namespace="System.IO" %>
<script runat="server">
// Outside the application, which restarts when its files change.
string Store { get { return Path.Combine(Environment.GetEnvironmentVariable("NOTES"), User.Identity.Name); } }

void Save(object sender, EventArgs e)
{
    File.AppendAllText(Store, NewTitle.Text + "\n");
    Notes.DataSource = File.ReadAllLines(Store);
    Notes.DataBind();
}

void Select(object sender, EventArgs e)
{
    Selected.Text = "Selected: " + Server.HtmlEncode(File.ReadAllLines(Store)[Notes.SelectedIndex]);
}
</script>
<!DOCTYPE html>
<html>
<head runat="server"><title>Notes</title></head>
<body>
<form runat="server">
    <asp:Label runat="server" AssociatedControlID="NewTitle" Text="Title" /> <asp:TextBox ID="NewTitle" runat="server" />
    <asp:Button runat="server" Text="Save" OnClick="Save" />
    <asp:GridView ID="Notes" runat="server" AutoGenerateSelectButton="true" OnSelectedIndexChanged="Select" />
    <asp:Label ID="Selected" runat="server" />
</form>
</body>
</html>
